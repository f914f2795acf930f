package dev.rondo.server.benchmark;

import dev.rondo.server.tools.bench.SessionWorkload;
import dev.rondo.server.tools.bench.Workload;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "churn",
    description = {
      "Shows whether three nodes level off while sessions are created and expire.",
      "Each row has the CPU time of all nodes, and the live rows, tombstones and disk"
          + " use of an average node."
    })
final class ChurnBenchmark extends Benchmark {
  private static final int NODES = 3;

  @Option(
      names = "--seconds",
      description = "The duration, at least six intervals.")
  int seconds = 1800;

  @Option(names = "--interval", description = "Seconds per row.")
  int interval = 60;

  @Option(
      names = "--rate",
      description = "Requests per second; one in 40 creates a session.")
  int rate = 5000;

  @Option(
      names = "--ttl",
      description = "A session's TTL in seconds; it is in use for half as long.")
  int ttl = 60;

  @Override
  void run(Testbed testbed) throws Exception {
    int rows = seconds / interval;
    require(rows >= 6, "--seconds must be at least six intervals");
    Servers cluster = testbed.cluster(NODES, List.of());
    int inUse = Math.toIntExact((long) rate * ttl / 80 + 1);
    Workload churn =
        new SessionWorkload(
            Workload.Mix.CHURN, Servers.PREFIX, inUse, 2000, false, ttl, new SplittableRandom());
    Table table =
        new Table("second | CPU time per request, µs | live rows | tombstones | disk, MB | p99, ms | errors");
    double[] cpu = new double[rows];
    for (int row = 0; row < rows; row++) {
      Result result = cluster.measure(churn, rate, interval);
      cpu[row] = result.cpu();
      table.row(
          (row + 1) * interval,
          Sample.number(result.cpu(), 1),
          cluster.call("DBSIZE"),
          Math.round(cluster.metric("rondo_store_tombstones") / NODES),
          Math.round(cluster.megabytes("data")),
          Sample.number(result.p99(), 1),
          result.report().total().errors());
      progress(table.lastRow());
    }
    print(table);
    int sixth = rows / 6;
    double early = Arrays.stream(cpu, sixth, 2 * sixth).average().orElseThrow();
    double late = Arrays.stream(cpu, rows - sixth, rows).average().orElseThrow();
    print(
        "CPU time per request: %.1f µs in the last sixth, %.1f µs in the second; ratio %.2f."
            .formatted(late, early, late / early));
  }
}
