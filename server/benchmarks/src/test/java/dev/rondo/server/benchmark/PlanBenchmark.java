package dev.rondo.server.benchmark;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.ThreadPlan;
import dev.rondo.server.tools.bench.Bench;
import dev.rondo.server.tools.bench.Workload;
import dev.rondo.server.tools.sizing.Costs;
import dev.rondo.server.tools.sizing.Predictions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "plan",
    description =
        "Measures the built-in costs of rondo plan, and compares their predictions"
            + " with other rates, clients and cluster sizes. Takes about six minutes.")
final class PlanBenchmark extends Benchmark {
  private static final int SESSIONS = 50_000;
  private static final double SUSTAINED_SHARE = 0.95;

  @Option(
      names = "--sizes",
      split = "[ ,]+",
      splitSynopsisLabel = ",",
      description = "Numbers of nodes; the first cluster gives the costs for the others.")
  List<Integer> sizes = List.of(3, 5);

  @Option(
      names = "--rates",
      split = "[ ,]+",
      splitSynopsisLabel = ",",
      description = "Requests per second of the first cluster. The first gives the costs.")
  List<Integer> rates = List.of(20_000, 15_000, 10_000);

  @Option(
      names = "--rate",
      description = "Requests per second for each node of the other clusters.")
  int rate = 2500;

  @Option(names = "--rounds", description = "Measurements of each row.")
  int rounds = 3;

  @Option(names = "--seconds", description = "The least duration of a measurement.")
  int seconds = 5;

  @Option(names = "--requests", description = "The least requests of a measurement.")
  int requests = 5000;

  @Option(names = "--clients", description = "Connections to each node.")
  int clients = 16;

  @Option(names = "--bytes", description = "The length of a value.")
  int bytes = 2000;

  @Option(
      names = "--warm-up",
      description = "Seconds of load before the measurements, for each node.")
  int warmUp = 30;

  @Option(
      names = "--cluster",
      description = "Takes the costs from cluster clients, not plain ones.")
  boolean isCluster;

  /** One row of the table. */
  private record Setup(int nodes, boolean clusterClients, int rate) {}

  /**
   * @param micros the CPU time per request of each round, without the JIT compiler
   */
  private record Measured(Costs.Run run, Sample micros, double compilerShare, long failures) {}

  @Override
  void run(Testbed testbed) throws Exception {
    List<Setup> first = new ArrayList<>();
    rates.forEach(each -> first.add(new Setup(sizes.get(0), isCluster, each)));
    first.add(new Setup(sizes.get(0), !isCluster, rates.getFirst()));
    List<Measured> rows = new ArrayList<>(measure(testbed, first));
    for (int size : sizes.subList(1, sizes.size())) {
      rows.addAll(measure(testbed, List.of(new Setup(size, isCluster, rate * size))));
    }
    print(table(rows));
  }

  private static Table table(List<Measured> rows) {
    Costs costs = Costs.of(rows.getFirst().run());
    Table table =
        new Table(
            "nodes | clients | requests per second | CPU time per request, µs | predicted"
                + " | error | JIT compiler, not counted | failures");
    for (int i = 0; i < rows.size(); i++) {
      Costs.Run run = rows.get(i).run();
      double predicted = Predictions.micros(costs, run);
      table.row(
          run.nodes(),
          run.clusterClients() ? "cluster" : "plain",
          Sample.number(run.requestsPerSecond(), 0),
          rows.get(i).micros().text(0),
          i == 0 ? "built in" : Sample.number(predicted, 0),
          i == 0 ? "" : error(predicted, run),
          "%.0f%%".formatted(100 * rows.get(i).compilerShare()),
          rows.get(i).failures());
    }
    return table;
  }

  private static String error(double predicted, Costs.Run run) {
    return "%+d%%".formatted(Math.round(100 * predicted / run.micros() - 100));
  }

  /** Measures setups with the same number of nodes on one cluster, in turns. */
  private List<Measured> measure(Testbed testbed, List<Setup> setups) throws Exception {
    int nodes = setups.getFirst().nodes();
    Servers cluster =
        testbed.cluster(
            nodes,
            List.of("--direct-port", testbed.ports(nodes)),
            "--node-memory",
            "1gb",
            "--cluster-replicas",
            Math.min(3, nodes));
    cluster.fill(sessions());
    // Java compiles sooner at full load, and then again for the branches of each setup.
    double half = warmUp * nodes / 2.0;
    List<Boolean> kinds = setups.stream().map(Setup::clusterClients).distinct().toList();
    for (boolean clusterClients : kinds) {
      load(cluster, new Setup(nodes, clusterClients, 0), half / kinds.size());
    }
    for (Setup setup : setups) {
      load(cluster, setup, half / setups.size());
    }
    Rounds<Setup, Result> runs =
        Rounds.inTurns(
            rounds,
            setups,
            setup -> load(cluster, setup, Math.max(seconds, (double) requests / setup.rate())));
    Testbed.discard(cluster);
    List<Measured> rows = new ArrayList<>();
    for (Setup setup : setups) {
      double reached = runs.of(setup, Result::throughput).median();
      if (reached < SUSTAINED_SHARE * setup.rate()) {
        throw new IOException("%s reached only %.0f requests per second".formatted(setup, reached));
      }
      Sample micros = runs.of(setup, Result::cpuWithoutCompiler);
      long failures = runs.of(setup, Result::failures).sum();
      double compiler = runs.of(setup, PlanBenchmark::compilerShare).median();
      rows.add(new Measured(asRun(setup, micros.median()), micros, compiler, failures));
    }
    return rows;
  }

  private static double compilerShare(Result result) {
    return 1 - result.cpuWithoutCompiler() / result.cpu();
  }

  private Costs.Run asRun(Setup setup, double micros) {
    return new Costs.Run(
        setup.nodes(),
        ThreadPlan.eventLoops(Config.defaults(), Runtime.getRuntime().availableProcessors()),
        Math.min(3, setup.nodes()),
        setup.clusterClients(),
        setup.rate(),
        micros,
        bytes,
        1);
  }

  private Result load(Servers cluster, Setup setup, double forSeconds) throws IOException {
    int connections = clients * setup.nodes();
    Duration duration = Duration.ofMillis(Math.round(1000 * forSeconds));
    return (setup.clusterClients() ? cluster.withClusterClients() : cluster)
        .measure(sessions(), Bench.Load.of(connections, connections, setup.rate(), duration));
  }

  private Workload sessions() {
    return strings(Servers.PREFIX, SESSIONS, bytes, false);
  }
}
