package dev.rondo.server.benchmark;

import dev.rondo.server.redis.reply.ServerAddress;
import dev.rondo.server.tools.bench.RealisticSessions;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "overwrite",
    description = {
      "SETs of realistic sessions overwrite a filled store: at full load without and with"
          + " compression in turns, and then, after a rest, at a fixed rate with compression.",
      "The same nodes serve both sides, because idle ones would compress during the other's turn."
    })
final class OverwriteBenchmark extends Benchmark {
  @Option(names = "--nodes", description = "Rondo's nodes; each stores all sessions.")
  int nodes = 3;

  @Option(names = "--sessions", description = "The number of sessions.")
  int sessions = 100_000;

  @Option(
      names = "--pages",
      converter = OrZero.class,
      description = "Incompressible pages of 8 KB that are written with each session.")
  int pages;

  @Option(names = "--pipeline", description = "Sessions in flight on each of six connections.")
  int pipeline = 16;

  @Option(names = "--rounds", description = "Measurements of each row.")
  int rounds = 3;

  @Option(names = "--seconds", description = "The duration of a measurement.")
  int seconds = 15;

  @Option(names = "--warm-up", description = "Seconds of load before the first measurement.")
  int warmUp = 80;

  @Option(names = "--settle", description = "Seconds of load after each change of the setting.")
  int settle = 15;

  @Option(
      names = "--rest",
      converter = OrZero.class,
      description = "Seconds without load after the full load.")
  int rest = 30;

  @Option(
      names = "--rate",
      converter = OrZero.class,
      description =
          "The fixed rate in SETs per second; 0 for half the throughput with compression.")
  int rate;

  /**
   * @param ratio the compression ratio of the stored values at the end
   * @param savedPercent of the sessions' bytes
   */
  private record Figures(double throughput, double cpuMicros, double ratio, double savedPercent) {
    @Override
    public String toString() {
      return "%.0f per second, CPU %.0f us, ratio %.2f".formatted(throughput, cpuMicros, ratio);
    }
  }

  private final Table table =
      new Table(
          "load | compression | SETs per second | CPU time per SET, µs | compression ratio |"
              + " saved of the sessions, %");

  private Servers servers;
  private OverwriteLoad load;
  private String setting = "yes";

  @Override
  void run(Testbed testbed) throws Exception {
    require(nodes <= 3, "--nodes must be at most 3");
    servers = testbed.rondo(nodes);
    load = new OverwriteLoad(servers.entries(), sessions, pages, pipeline);
    load.fill();
    load.overwrite(0, warmUp);

    Rounds<String, Figures> full =
        Rounds.inTurns(rounds, List.of("no", "yes"), side -> measure(side, 0));
    addRow("full", full, "no");
    addRow("full", full, "yes");
    use("yes");
    rest();
    int fixed = rate > 0 ? rate : (int) (full.of("yes", Figures::throughput).median() / 2);
    addRow("fixed", Rounds.inTurns(rounds, List.of("yes"), side -> measure(side, fixed)), "yes");

    print(table);
    print(
        "At full load, compression leaves %s of the throughput."
            .formatted(full.ratio("yes", "no", Figures::throughput).text(2)));
  }

  private void use(String compression) throws Exception {
    if (!compression.equals(setting)) {
      setting = compression;
      for (ServerAddress node : servers.processes()) {
        Servers.call(node, "CONFIG", "SET", "compression", compression);
      }
      load.overwrite(0, settle);
    }
  }

  private Figures measure(String compression, int setsPerSecond) throws Exception {
    use(compression);
    double cpuMicros = servers.cpu().micros();
    long began = System.nanoTime();
    long sets = load.overwrite(setsPerSecond, seconds);
    return new Figures(
        sets / secondsSince(began),
        (servers.cpu().micros() - cpuMicros) / sets,
        ratio(),
        savedPercent());
  }

  private void rest() throws Exception {
    for (int second = 1; second <= rest; second++) {
      TimeUnit.SECONDS.sleep(1);
      if (second % 5 == 0) {
        progress("%d s of rest: ratio %.2f".formatted(second, ratio()));
      }
    }
    table.row(
        "none for " + rest + " s",
        setting,
        "",
        "",
        Sample.number(ratio(), 2),
        Sample.number(savedPercent(), 0));
  }

  private void addRow(String title, Rounds<String, Figures> runs, String side) {
    table.row(
        title,
        side,
        runs.of(side, Figures::throughput).text(0),
        runs.of(side, Figures::cpuMicros).text(0),
        runs.of(side, Figures::ratio).text(2),
        runs.of(side, Figures::savedPercent).text(0));
  }

  private double ratio() throws IOException {
    return meanOfNodes("rondo_compression_ratio");
  }

  private double savedPercent() throws IOException {
    return 100
        * meanOfNodes("rondo_compression_saved_bytes")
        / sessions
        / RealisticSessions.MEAN_BYTES;
  }

  private double meanOfNodes(String field) throws IOException {
    double sum = 0;
    for (ServerAddress node : servers.processes()) {
      sum += Double.parseDouble(Servers.info(node).text(field));
    }
    return sum / nodes;
  }
}
