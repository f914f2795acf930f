package dev.rondo.server.benchmark;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Uses both commands as an operator does: one writes the file that the other reads. */
@Command(
    name = "plan",
    description = {
      "Checks rondo plan: measures a small cluster with rondo bench, predicts larger"
          + " ones from it, and measures those. Takes about six minutes.",
      "If the JIT compiler's share is above a tenth, use a longer --warm-up."
    })
final class PlanBenchmark extends Benchmark {
  private static final int SESSIONS = 20_000;
  private static final Pattern NANOS = Pattern.compile("\"nanos-per-request\":(\\d+)");

  @Option(
      names = "--sizes",
      split = "[ ,]+",
      splitSynopsisLabel = ",",
      description = "Numbers of nodes; the first cluster gives the costs for the others.")
  List<Integer> sizes = List.of(3, 5);

  @Option(names = "--rounds", description = "Measurements of each cluster.")
  int rounds = 3;

  @Option(names = "--requests", description = "Requests of a measurement.")
  int requests = 50_000;

  @Option(names = "--clients", description = "Connections to each node.")
  int clients = 16;

  @Option(names = "--bytes", description = "The length of a value.")
  int bytes = 2048;

  @Option(names = "--rate", description = "Requests per second for each node.")
  int rate = 1200;

  @Option(
      names = "--warm-up",
      description = "Seconds of load before the measurements, for each node.")
  int warmUp = 21;

  @Option(names = "--cluster", description = "Uses cluster clients instead of plain ones.")
  boolean isCluster;

  /** The JSON that either command prints. */
  private record Output(String json) {
    double micros() {
      return Long.parseLong(NANOS.matcher(json).results().findFirst().orElseThrow().group(1)) / 1e3;
    }

    @Override
    public String toString() {
      return micros() + " us";
    }
  }

  @Override
  void run(Testbed testbed) throws Exception {
    Table table =
        new Table(
            "nodes | requests per second | CPU time per request, µs | JIT compiler |"
                + " predicted | error");
    Output costs = null;
    for (int size : sizes) {
      Servers cluster =
          testbed.cluster(
              size, List.of(), "--node-memory", "1gb", "--cluster-replicas", Math.min(3, size));
      List<?> warming = List.of("--warm-up", 0, "--seconds", warmUp * size / 2 + 1);
      List<?> steady = List.of("--no-fill", "--rate", rate * size);
      // Java compiles sooner at full load, and then again for the branches of a lower one.
      bench(testbed, cluster, warming, "--rate", 0);
      bench(testbed, cluster, warming, steady);
      CpuTime before = cluster.cpu();
      Rounds<Servers, Output> runs =
          Rounds.inTurns(
              rounds,
              List.of(cluster),
              side -> bench(testbed, side, steady, "--warm-up", 1, "--requests", requests));
      CpuTime after = cluster.cpu();
      if (costs == null) {
        costs =
            runs.results().get(cluster).stream()
                .sorted(Comparator.comparingDouble(Output::micros))
                .toList()
                .get((rounds - 1) / 2);
      }
      double predicted =
          predict(
              testbed,
              Files.writeString(cluster.directory().resolve("costs.json"), costs.json),
              size);
      Testbed.discard(cluster);
      Sample measured = runs.of(cluster, Output::micros);
      table.row(
          size,
          rate * size,
          measured.text(0),
          "%.0f%%"
              .formatted(
                  100 * after.compilerMicrosSince(before) / (after.micros() - before.micros())),
          Math.round(predicted),
          "%+.0f%%".formatted(100 * predicted / measured.median() - 100));
    }
    print(table);
  }

  private Output bench(Testbed testbed, Servers cluster, Object... options) throws Exception {
    return new Output(
        testbed.run(
            Testbed.RONDO,
            "bench",
            "--json",
            "--servers=" + Servers.list(cluster.entries()),
            "--sessions=" + SESSIONS,
            "--bytes=" + bytes,
            "--clients=" + clients * cluster.entries().size(),
            "--cluster=" + isCluster,
            List.of(options)));
  }

  /**
   * The workload has five reads for each write. Its sessions are in memory, and its costs include
   * their churn.
   */
  private double predict(Testbed testbed, Path costs, int size) throws Exception {
    String json =
        testbed.run(
            Testbed.RONDO,
            "plan",
            "--json",
            "--costs=" + costs,
            "--nodes=" + size,
            "--copies=" + Math.min(3, size),
            "--failures=0",
            "--cores=" + Runtime.getRuntime().availableProcessors(),
            "--clients=" + (isCluster ? "cluster" : "plain"),
            "--sessions=" + SESSIONS,
            "--session-size=" + bytes,
            "--session-minutes=0",
            "--disk-reads=0",
            "--reads=" + rate * size * 5 / 6,
            "--writes=" + rate * size / 6);
    return new Output(json).micros();
  }
}
