package dev.rondo.server.benchmark;

import dev.rondo.server.tools.bench.Workload;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "compression",
    description = {
      "A node with and without compression, under rondo bench --realistic. Takes about"
          + " 20 minutes, 6 GB of memory and 8 GB of disk.",
      "size: the sessions that node-memory 1gb holds, and 1,200,000 on disk and in a backup.",
      "resident: the memory of Rondo and of Redis with 2,000,000 sessions.",
      "cpu: if all sessions fit without compression, with twice as many, and with random values.",
      "flush: GETs per second after FLUSHALL, with and without its undo."
    })
final class CompressionBenchmark extends Benchmark {
  private static final String MISSES = "rondo_\\w*cache_misses\\w*";

  enum Part {
    SIZE,
    RESIDENT,
    CPU,
    FLUSH
  }

  @Option(names = "--rate", description = "Requests per second at which the CPU time is compared.")
  int rate = 10_000;

  @Option(names = "--rounds", description = "Measurements of each side.")
  int rounds = 7;

  @Option(names = "--seconds", description = "The duration of a measurement.")
  int seconds = 8;

  @Option(names = "--warm-up", description = "Seconds of load on each side before the first one.")
  int warmUp = 30;

  @Option(
      names = "--divisor",
      description = "Divides all numbers of sessions and reads, for a trial run.")
  int divisor = 1;

  @Parameters(paramLabel = "PART", description = "The parts to run.")
  List<Part> parts = List.of(Part.values());

  private final Table table = new Table("", "with", "without", "ratio");
  private Testbed testbed;

  @Override
  void run(Testbed given) throws Exception {
    testbed = given;
    for (Part part : parts) {
      List<Servers> sides =
          switch (part) {
            case SIZE -> size(withAndWithout());
            case RESIDENT ->
                resident(
                    List.of(
                        testbed.node("Rondo", "--node-memory", "2200mb"),
                        testbed.redis(0, "--appendonly", "no")));
            case CPU -> cpu(withAndWithout("--flush-undo-time", 0));
            case FLUSH ->
                flush(
                    List.of(
                        testbed.node("with undo"),
                        testbed.node("without", "--flush-undo-time", 0)));
          };
      for (Servers side : sides) {
        Testbed.discard(side);
      }
    }
    print(table);
  }

  private List<Servers> withAndWithout(Object... options) throws Exception {
    List<?> common = List.of("--node-memory", "1gb", List.of(options));
    return List.of(
        testbed.node("with", common, "--compression", "yes"),
        testbed.node("without", common, "--compression", "no"));
  }

  private List<Servers> size(List<Servers> sides) throws Exception {
    int sessions = 1_200_000 / divisor;
    compare("sessions in memory", 1, sides, side -> fillAndCount(side, sessions, true));
    for (Servers side : sides) {
      testbed.run(Testbed.RONDO, "backup", "--port", side.port());
      progress(side + ": INFO shows a ratio of " + side.info("rondo_compression_ratio"));
    }
    compare("peak resident memory, MB", 1, sides, CompressionBenchmark::peakMegabytes);
    compare("data directory, MB", 1, sides, side -> side.megabytes("data"));
    compare("full backup, MB", 1, sides, side -> side.megabytes("backup"));
    return sides;
  }

  private List<Servers> resident(List<Servers> sides) throws Exception {
    int sessions = 2_000_000 / divisor;
    progress(
        "Rondo has %.0f sessions in memory".formatted(fillAndCount(sides.get(0), sessions, true)));
    fill(sides.get(1), sessions, true);
    compare(
        "peak resident memory for %,d sessions, MB: Rondo and Redis".formatted(sessions),
        1,
        sides,
        CompressionBenchmark::peakMegabytes);
    return sides;
  }

  private List<Servers> cpu(List<Servers> sides) throws Exception {
    int fitting = (int) fillAndCount(sides.get(1), 400_000 / divisor, true);
    compareCpu("twice as many sessions as fit without compression", sides, 2 * fitting);
    compareCpu("all sessions fit without compression", sides, fitting * 9 / 10);
    // Random values are stored alike, so one process with the same compiled code serves both sides.
    Servers node = sides.get(0);
    int sessions = fitting * 81 / 100;
    prepare(node, sessions, false);
    compare(
        "CPU time per request, µs: random values",
        rounds,
        List.of("yes", "no"),
        setting -> {
          node.call("CONFIG", "SET", "compression", setting);
          return cpuMicros(node, sessions, false);
        });
    return sides;
  }

  private void compareCpu(String title, List<Servers> sides, int sessions) throws Exception {
    for (Servers side : sides) {
      prepare(side, sessions, true);
    }
    compare(
        "CPU time per request, µs: " + title,
        rounds,
        sides,
        side -> cpuMicros(side, sessions, true));
  }

  /** The values are random, and nearly fill the memory. */
  private List<Servers> flush(List<Servers> sides) throws Exception {
    int sessions = 600_000 / divisor;
    for (Servers side : sides) {
      fill(side, sessions, false);
      read(side, sessions, 1_000_000);
      side.call("FLUSHALL");
    }
    compare(
        "sessions in memory after FLUSHALL: with and without undo",
        1,
        sides,
        side -> fillAndCount(side, sessions, false));
    for (Servers side : sides) {
      read(side, sessions, 2_000_000);
    }
    compare(
        "GETs per second after FLUSHALL: with and without undo",
        rounds,
        sides,
        side -> read(side, sessions, 1_000_000));
    return sides;
  }

  private <S> void compare(
      String title, int times, List<S> sides, Rounds.Measurement<S, Double> measurement)
      throws Exception {
    Rounds<S, Double> runs = Rounds.inTurns(times, sides, measurement);
    Sample with = runs.of(sides.get(0), value -> value);
    Sample without = runs.of(sides.get(1), value -> value);
    int decimals = with.median() < 100 ? 1 : 0;
    table.row(title, with.text(decimals), without.text(decimals), with.over(without).text(2));
    progress(table.lastRow());
  }

  private static Workload sessions(int count, boolean isRealistic) {
    return strings(Servers.PREFIX, count, 2000, isRealistic);
  }

  private static void fill(Servers side, int sessions, boolean isRealistic) throws Exception {
    side.fill(sessions(sessions, isRealistic));
    Testbed.await(
        "the rewrite", () -> !side.info("rondo_compression_rewrite_in_progress").equals("1"));
  }

  /** Returns how many sessions are in memory, by the share of random reads that need no disk. */
  private double fillAndCount(Servers node, int sessions, boolean isRealistic) throws Exception {
    int reads = 200_000;
    fill(node, sessions, isRealistic);
    double before = node.metric(MISSES);
    read(node, sessions, reads);
    return sessions * (1 - (node.metric(MISSES) - before) * divisor / reads);
  }

  private void prepare(Servers node, int sessions, boolean isRealistic) throws Exception {
    node.call("FLUSHALL");
    fill(node, sessions, isRealistic);
    read(node, sessions, 500_000);
    node.measure(sessions(sessions, isRealistic), 2 * rate, warmUp);
  }

  private double cpuMicros(Servers node, int sessions, boolean isRealistic) throws IOException {
    Result result = node.measure(sessions(sessions, isRealistic), rate, seconds);
    if (result.failures() > 0) {
      throw new IOException("requests have failed: " + result);
    }
    return result.cpu();
  }

  /** Returns the throughput of pipelined GETs of random sessions. */
  private double read(Servers node, int sessions, int requests) throws Exception {
    String get = "GET " + Servers.PREFIX + "__rand_int__";
    return new RedisBenchmark(testbed, node, 50)
        .run(requests / divisor, 16, sessions, get)
        .throughput();
  }

  private static double peakMegabytes(Servers side) {
    return side.proc("status", "VmHWM") / 1024.0;
  }
}
