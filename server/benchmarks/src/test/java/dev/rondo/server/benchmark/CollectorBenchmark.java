package dev.rondo.server.benchmark;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "collector", description = "Freeing the disk while sessions are replaced.")
final class CollectorBenchmark extends Benchmark {
  @Option(names = "--sessions", description = "The sizes of the stores.")
  String sizes = "400000,4000000";

  @Option(names = "--bytes", description = "The size of a session, at least 300.")
  int bytes = 600;

  @Option(names = "--rounds", converter = OrZero.class, description = "Measured rounds per store.")
  int rounds = 4;

  @Option(
      names = "--seconds",
      converter = OrZero.class,
      description = "Continuous overwriting of the last store.")
  int seconds = 300;

  @Override
  void run(Testbed testbed) throws Exception {
    List<Integer> stores = listed(sizes).stream().map(Benchmark::positive).toList();
    require(!stores.isEmpty() && bytes >= 300, "give --sessions, and at least --bytes 300");
    if (rounds > 0) {
      Table table = new Table("sessions | CPU time per freed MB, ms | heads read | MB moved");
      for (int sessions : stores) {
        List<double[]> lines = measure(testbed, sessions, "rounds", rounds);
        table.row(
            Sample.number(sessions, 0), text(lines, 0, 1), text(lines, 1, 0), text(lines, 2, 2));
      }
      print(table);
    }
    if (seconds > 0) {
      int sessions = stores.getLast();
      List<double[]> lines = measure(testbed, sessions, "seconds", seconds);
      Table table =
          new Table(
              "seconds | writes per session, of %s | files over live data"
                  .formatted(Sample.number(sessions, 0)));
      for (int i = 0; i < lines.size(); i++) {
        double[] line = lines.get(i);
        table.row(
            "to " + (i + 1) * seconds / lines.size(),
            Sample.number(line[0] / sessions, 1),
            Sample.number(line[1], 2) + " to " + Sample.number(line[2], 2));
      }
      print(table);
    }
  }

  private List<double[]> measure(Testbed testbed, int sessions, String unit, int count)
      throws Exception {
    Path work = testbed.newDirectory();
    String output =
        testbed.run(
            CeilingsBenchmark.javaOfStore(work),
            "dev.rondo.storage.engine.CollectionCosts",
            List.of(work.resolve("store"), sessions, bytes, unit, count));
    return output
        .lines()
        .filter(line -> line.contains("|"))
        .map(line -> Stream.of(line.split("\\|")).mapToDouble(Double::parseDouble).toArray())
        .toList();
  }

  private static String text(List<double[]> lines, int column, int decimals) {
    return new Sample(lines.stream().map(line -> line[column]).toList()).text(decimals);
  }
}
