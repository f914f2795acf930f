package dev.rondo.server.benchmark;

import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.client.ServerInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The CPU time that server processes have used, including their children.
 *
 * @param threadMicros the part of each thread, by its name and id
 * @param writtenBytes what they have written to disk
 */
record CpuTime(double micros, Map<String, Double> threadMicros, long writtenBytes) {
  static CpuTime of(Servers servers) throws IOException {
    double micros = 0;
    Map<String, Double> parts = new HashMap<>();
    for (ServerAddress process : servers.processes()) {
      ServerInfo info = Servers.info(process);
      for (String part : List.of("sys", "user", "sys_children", "user_children")) {
        micros += 1e6 * Double.parseDouble(info.fields().getOrDefault("used_cpu_" + part, "0"));
      }
      try (Stream<Path> threads = Files.list(Path.of("/proc", info.text("process_id"), "task"))) {
        for (Path thread : threads.toList()) {
          add(thread, parts);
        }
      }
    }
    return new CpuTime(micros, parts, servers.proc("io", "write_bytes"));
  }

  private static void add(Path thread, Map<String, Double> parts) throws IOException {
    try {
      String nanos = Files.readString(thread.resolve("schedstat")).split(" ", 2)[0];
      parts.put(Files.readString(thread.resolve("comm")) + thread, Long.parseLong(nanos) / 1e3);
    } catch (IOException e) {
      if (Files.exists(thread)) {
        throw e;
      }
    }
  }

  /** Leaves out threads that have ended meanwhile; the JVM ends only idle ones. */
  double compilerMicrosSince(CpuTime before) {
    return microsSince(before, "CompilerThre");
  }

  double microsSince(CpuTime before, String threadName) {
    return threadMicros.entrySet().stream()
        .filter(now -> now.getKey().contains(threadName))
        .mapToDouble(now -> now.getValue() - before.threadMicros.getOrDefault(now.getKey(), 0.0))
        .sum();
  }
}
