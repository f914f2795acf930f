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
 * @param compilerMicros the part of each thread of a JIT compiler
 */
record CpuTime(double micros, Map<Path, Double> compilerMicros) {
  static CpuTime of(List<ServerAddress> processes) throws IOException {
    double micros = 0;
    Map<Path, Double> compilers = new HashMap<>();
    for (ServerAddress process : processes) {
      ServerInfo info = Servers.info(process);
      for (String part : List.of("sys", "user", "sys_children", "user_children")) {
        micros += 1e6 * Double.parseDouble(info.fields().getOrDefault("used_cpu_" + part, "0"));
      }
      try (Stream<Path> threads = Files.list(Path.of("/proc", info.text("process_id"), "task"))) {
        for (Path thread : threads.toList()) {
          addIfCompiler(thread, compilers);
        }
      }
    }
    return new CpuTime(micros, compilers);
  }

  private static void addIfCompiler(Path thread, Map<Path, Double> compilers) throws IOException {
    try {
      if (Files.readString(thread.resolve("comm")).contains("CompilerThre")) {
        String nanos = Files.readString(thread.resolve("schedstat")).split(" ", 2)[0];
        compilers.put(thread, Long.parseLong(nanos) / 1e3);
      }
    } catch (IOException e) {
      if (Files.exists(thread)) {
        throw e;
      }
    }
  }

  /** Leaves out threads that have ended meanwhile; the JVM ends only idle ones. */
  double compilerMicrosSince(CpuTime before) {
    return compilerMicros.entrySet().stream()
        .mapToDouble(now -> now.getValue() - before.compilerMicros.getOrDefault(now.getKey(), 0.0))
        .sum();
  }
}
