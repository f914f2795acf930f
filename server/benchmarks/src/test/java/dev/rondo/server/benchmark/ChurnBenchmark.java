package dev.rondo.server.benchmark;

import dev.rondo.server.tools.bench.SessionWorkload;
import dev.rondo.server.tools.bench.Workload;
import java.io.IOException;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "churn",
    description = {
      "Shows whether nodes level off while sessions are created and expire.",
      "Each row has the CPU time of all nodes, and the live rows, tombstones and disk"
          + " use of an average node."
    })
final class ChurnBenchmark extends Benchmark {
  @Option(names = "--nodes", description = "Rondo's nodes.")
  int nodes = 3;

  @Option(names = "--growing", description = "Uses hashes that grow, so many at a time.")
  Integer growing;

  @Option(names = "--mixed", description = "Adds sessions of mixed sizes and TTLs, and a FLUSHDB.")
  Integer mixed;

  @Option(names = "--seconds", description = "The duration, at least six intervals.")
  int seconds = 1800;

  @Option(names = "--interval", description = "Seconds per row.")
  int interval = 60;

  @Option(
      names = "--rate",
      converter = OrZero.class,
      description = "Requests per second, or 0 for full load; one in 40 creates a session.")
  int rate = 5000;

  @Option(
      names = "--ttl",
      description = "A session's TTL in seconds; it is in use for half as long.")
  int ttl = 60;

  @Override
  void run(Testbed testbed) throws Exception {
    int rows = seconds / interval;
    require(rows >= 6, "--seconds must be at least six intervals");
    require(rate > 0 || growing != null, "--rate 0 needs --growing");
    Servers cluster = testbed.rondo(nodes);
    int inUse = growing == null ? Math.toIntExact((long) rate * ttl / 80 + 1) : growing;
    Workload.Mix mix = growing == null ? Workload.Mix.CHURN : Workload.Mix.GROWING;
    Workload churn =
        new SessionWorkload(mix, Servers.PREFIX, inUse, 2000, false, ttl, new SplittableRandom());
    Future<String> writer = null;
    if (mixed != null) {
      cluster.call("CONFIG", "SET", "flush-undo-time", "0"); // retained data would stay on the disk
      testbed.pipe(cluster, 1, "fill", "other", mixed / 10, 2000, "SET", "RANDOM");
      writer = inBackground(() -> testbed.pipe(cluster, 0, "churn", mixed, seconds / 60));
    }
    Table table =
        new Table(
            "second | requests per second | CPU time per request, µs | live rows |"
                + " tombstones | data / disk / resident, MB | p99, ms | errors");
    double[] cpu = new double[rows];
    for (int row = 0; row < rows; row++) {
      Result result = cluster.measure(churn, rate, interval);
      cpu[row] = result.cpu();
      table.row(
          (row + 1) * interval,
          Math.round(result.throughput()),
          Sample.number(result.cpu(), 1),
          cluster.call("DBSIZE"),
          Math.round(cluster.metric("rondo_store_tombstones") / cluster.entries().size()),
          sizes(cluster),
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
    if (writer != null) {
      progress(writer.get());
      cluster.call("FLUSHDB");
      TimeUnit.SECONDS.sleep(5L * interval);
      print("Five intervals after FLUSHDB of one of two databases: " + sizes(cluster) + " MB.");
    }
  }

  private String sizes(Servers cluster) throws IOException {
    long data = Long.parseLong(cluster.info("maxmemory_used")) >> 20;
    long resident = cluster.proc("status", "VmRSS") / nodes / 1024;
    return data + " / " + Math.round(cluster.megabytes("data")) + " / " + resident;
  }
}
