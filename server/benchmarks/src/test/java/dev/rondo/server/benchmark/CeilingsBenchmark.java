package dev.rondo.server.benchmark;

import dev.rondo.server.tools.bench.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "ceilings", description = "Each serial stage of a node alone, in three minutes.")
final class CeilingsBenchmark extends Benchmark {
  @Option(names = "--rows", description = "Sessions of 2 KB in the store, at least 100,000.")
  int rows = 1_000_000;

  @Option(names = "--nodes", description = "Nodes for the example of SCALE.md, one of them down.")
  int nodes = 8;

  @Option(names = "--read-threads", description = "Threads for reads from the disk.")
  int readThreads = 28;

  @Option(names = "--seconds", converter = OrZero.class, description = "Load on the event loop.")
  int seconds = 20;

  @Override
  void run(Testbed testbed) throws Exception {
    require(rows >= 100_000 && nodes >= 4, "the least are --rows 100000 and --nodes 4");
    Path work = testbed.newDirectory();
    List<?> java = javaOfStore(work);
    String store = "dev.rondo.storage.engine.StoreCeilings";
    // the number of the collector's threads follows that of the CPUs
    List<?> asLargeNode = List.of(java, "-XX:ActiveProcessorCount=8", "-XX:ParallelGCThreads=2");
    String stages =
        testbed.run(java, store, work, rows, readThreads)
            + testbed.run(
                java, "dev.rondo.cluster.repair.antientropy.PurgeCeiling", work.resolve("store"))
            + testbed.run(asLargeNode, store, work, rows, readThreads, "collector")
            + (seconds == 0 ? "" : eventLoops(testbed.node("Rondo", "--io-threads", 1)));
    // The example has 1 M reads per second, 5% of them from the disk, 200,000 writes, and 50 M
    // sessions of 30 minutes, with three replicas.
    Map<String, Double> needs =
        Map.of("writes", 6e5, "disk-reads", 5e4, "ends", 3 * 5e7 / 1800, "requests", 1.6e6);
    Table table =
        new Table("stage | time per operation | ceiling per second | a node needs | used");
    for (String line : stages.lines().filter(each -> each.contains("|")).toList()) {
      String[] cells = line.split("\\|", -1);
      double micros = Double.parseDouble(cells[1]);
      double ceiling = Double.parseDouble(cells[2]);
      double need = needs.get(cells[3]) / (nodes - 1);
      String time = Sample.number(micros, micros < 1 ? 2 : 1) + " µs";
      table.row(
          cells[0], time, rough(ceiling), rough(need), Math.round(100 * need / ceiling) + "%");
    }
    print(table);
  }

  /** The command of a JVM that has the test classes of the store. */
  static List<?> javaOfStore(Path work) {
    return List.of(
        Testbed.JAVA,
        listed("-Xms2g -Xmx2g -XX:+UseParallelGC -cp"),
        System.getenv().getOrDefault("CEILINGS_CLASSPATH", Testbed.CLASS_PATH),
        "-Djava.io.tmpdir=" + work);
  }

  private static String rough(double value) {
    return Sample.number(Double.parseDouble("%.1e".formatted(value)), 0);
  }

  /** One loop at full load, times the most loops that a node has by default. */
  private String eventLoops(Servers node) throws IOException {
    Workload sessions = workload(Workload.Mix.STRINGS, rows / 10);
    node.fill(sessions);
    node.measure(sessions, 0, seconds);
    Result result = node.measure(sessions, 0, seconds);
    double micros =
        result.after().microsSince(result.before(), "rondo-loop")
            / result.report().total().requests();
    return "8 event loops, without a cluster|" + micros + "|" + 8e6 / micros + "|requests";
  }
}
