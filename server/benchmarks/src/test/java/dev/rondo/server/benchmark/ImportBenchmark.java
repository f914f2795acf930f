package dev.rondo.server.benchmark;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "import", description = "Four ways to load the same sessions into three nodes.")
final class ImportBenchmark extends Benchmark {
  @Option(names = "--sessions", description = "Sessions of 2,000 bytes.")
  int sessions = 600_000;

  @Override
  void run(Testbed testbed) throws Exception {
    Servers redis = testbed.redis(0, "--appendonly", "no");
    Servers cluster = testbed.cluster(3, List.of(), "--node-memory", "1gb");
    List<?> fill = List.of("fill", "session", sessions, 2000, "SET", "RANDOM", "EX", 86_400);
    testbed.pipe(redis, 0, fill);
    double piped = seconds(() -> testbed.pipe(cluster, 0, fill));
    Table table = new Table("command | seconds | relative to `--pipe` | its peak memory, MB");
    table.row("`redis-cli --pipe`", Math.round(piped), "", "");
    testbed.run(Testbed.RONDO, "backup", "--all-nodes", "--port", cluster.port());
    for (List<String> command :
        List.of(
            List.of("undo-flush"),
            List.of("restore", "--from", cluster.directory() + "/backup"),
            List.of("import", "--once", "redis://127.0.0.1:" + redis.port()))) {
      cluster.call("FLUSHALL");
      long began = System.nanoTime();
      Process tool = testbed.start(Testbed.RONDO, command, "--port", cluster.port());
      Future<Long> output = inBackground(() -> tool.getInputStream().transferTo(System.err));
      long peak = 0;
      while (!tool.waitFor(100, TimeUnit.MILLISECONDS)) {
        peak = Math.max(peak, Servers.proc(tool.pid(), "status", "VmHWM"));
      }
      double took = secondsSince(began);
      output.get();
      if (tool.exitValue() != 0) {
        throw new IOException(command + " has failed");
      }
      Testbed.await("all sessions", () -> cluster.call("DBSIZE").number() == sessions);
      table.row(
          "`rondo " + command.getFirst() + "`",
          Math.round(took),
          Sample.number(took / piped, 2),
          peak >> 10);
    }
    print(table);
  }
}
