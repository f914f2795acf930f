package dev.rondo.server.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.redis.reply.RedisValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * A real client library on Rondo and on Redis. One process runs it for all rounds, because it has a
 * JIT compiler too. It reads a line for each round: seconds, the rate (0 for the highest), its
 * variant, the first port and the number of ports. It answers with all operations, those per
 * second, and errors.
 */
abstract class LibraryBenchmark extends Benchmark {
  private static final int WARM_UP_TURNS = 2;

  @Option(names = "--nodes", description = "Rondo's nodes. With several, Redis has two replicas.")
  int nodes = 3;

  @Option(names = "--rounds", description = "Measurements of each side.")
  int rounds = 3;

  @Option(names = "--seconds", description = "The duration of a measurement.")
  int seconds = 4;

  @Option(names = "--warm-up", description = "Seconds of load on Rondo before the first one.")
  int warmUp = 90;

  @Option(names = "--against", description = "Also measures nodes of these jars, in turns.")
  String against;

  record Variant(String title, String arguments) {}

  private record Outcome(double throughput, double errors, double cpuMicros) {}

  abstract Process startLibrary(Testbed testbed) throws Exception;

  abstract List<Variant> variants();

  /** What the library's process reads of a variant. */
  String arguments(Variant variant, Servers side) throws IOException {
    return variant.arguments;
  }

  @Override
  final void run(Testbed testbed) throws Exception {
    Process library = startLibrary(testbed);
    Servers redis = testbed.redis(nodes == 1 ? 0 : 2);
    Servers rondo = testbed.rondo(nodes);
    List<Servers> builds =
        against == null ? List.of(rondo) : List.of(rondo, testbed.otherRondo(nodes, against));
    List<Servers> sides = Stream.concat(Stream.of(redis), builds.stream()).toList();
    warmUp(library, builds);
    List<Servers> peers = sides.stream().filter(side -> !side.equals(rondo)).toList();
    List<String> headings =
        Testbed.words(sides, peers.stream().map(peer -> "Rondo relative to " + peer).toList());
    Table throughput = new Table("highest throughput per second", headings);
    Table cpu =
        new Table(
            "CPU time without the JIT compiler, µs each | fixed rate | lowest rate reached",
            headings);
    Map<Servers, Long> errors = new HashMap<>();
    for (Variant variant : variants()) {
      Rounds<Servers, Outcome> full =
          Rounds.inTurns(rounds, sides, side -> measure(library, variant, side, 0, seconds));
      // CPU time per operation falls as the rate rises, so only equal rates can be compared.
      int rate = halfOfSlowest(full);
      Rounds<Servers, Outcome> fixed =
          Rounds.inTurns(rounds, sides, side -> measure(library, variant, side, rate, seconds));
      throughput.row(variant.title, cells(full, sides, rondo, Outcome::throughput));
      cpu.row(
          variant.title,
          Sample.number(rate, 0),
          Sample.number(slowest(fixed), 0),
          cells(fixed, sides, rondo, Outcome::cpuMicros));
      for (Servers side : sides) {
        long count = full.of(side, Outcome::errors).sum() + fixed.of(side, Outcome::errors).sum();
        errors.merge(side, count, Long::sum);
      }
    }
    print(throughput);
    print(cpu);
    print(
        sides.stream()
            .map(side -> side + " " + errors.get(side))
            .collect(Collectors.joining(", ", "Errors: ", ".")));
  }

  /**
   * Builds take turns, because one that was warmed up first would have idle time to finish
   * compiling. A light and a full load take different branches, so both are sent.
   */
  private void warmUp(Process library, List<Servers> builds) throws Exception {
    progress("warming up");
    int turnSeconds = Math.max(1, warmUp / variants().size() / WARM_UP_TURNS / 2);
    for (Variant variant : variants()) {
      int rate =
          halfOfSlowest(
              Rounds.inTurns(
                  WARM_UP_TURNS,
                  builds,
                  build -> measure(library, variant, build, 0, turnSeconds)));
      var _ =
          Rounds.inTurns(
              WARM_UP_TURNS, builds, build -> measure(library, variant, build, rate, turnSeconds));
    }
  }

  private static int halfOfSlowest(Rounds<Servers, Outcome> runs) {
    return Math.max(1, (int) (slowest(runs) / 2));
  }

  /** The median throughput of the slowest side. */
  private static double slowest(Rounds<Servers, Outcome> runs) {
    return runs.results().keySet().stream()
        .mapToDouble(side -> runs.of(side, Outcome::throughput).median())
        .min()
        .orElseThrow();
  }

  /** The figure of each side, followed by Rondo's relative to each other side. */
  private static List<String> cells(
      Rounds<Servers, Outcome> runs,
      List<Servers> sides,
      Servers rondo,
      ToDoubleFunction<Outcome> figure) {
    return Stream.concat(
            sides.stream().map(side -> runs.of(side, figure).text(0)),
            sides.stream()
                .filter(side -> !side.equals(rondo))
                .map(peer -> runs.ratio(rondo, peer, figure).text(2)))
        .toList();
  }

  private Outcome measure(Process library, Variant variant, Servers side, int rate, int seconds)
      throws IOException {
    side.call("FLUSHALL");
    CpuTime before = side.cpu();
    library
        .outputWriter(UTF_8)
        .append(
            "%d %d %s %d %d\n"
                .formatted(
                    seconds, rate, arguments(variant, side), side.port(), side.entries().size()))
        .flush();
    String answer = library.inputReader(UTF_8).readLine();
    if (answer == null) {
      throw new IOException("the library's process has ended");
    }
    CpuTime after = side.cpu();
    double micros = after.micros() - before.micros() - after.compilerMicrosSince(before);
    double[] stats = Stream.of(answer.split(" ", -1)).mapToDouble(Double::parseDouble).toArray();
    return new Outcome(stats[1], stats[2], (double) Math.round(micros / stats[0]));
  }

  @Command(
      name = "spring-session",
      description =
          "Spring Session with Lettuce: 32 threads log in, touch the session 17 times, and"
              + " log out. Takes about five minutes.")
  static final class SpringSession extends LibraryBenchmark {
    @Override
    Process startLibrary(Testbed testbed) throws Exception {
      String libraries =
          testbed
              .run(Testbed.ROOT.resolve("scripts/dev/lib/fetch-library"), "spring-session")
              .strip();
      return testbed.start(
          Testbed.JAVA,
          "-XX:TieredStopAtLevel=1",
          "-XX:+UseSerialGC",
          "-cp",
          libraries,
          Testbed.ROOT.resolve("scripts/dev/lib/SpringLoad.java"));
    }

    @Override
    List<Variant> variants() {
      return List.of(
          new Variant("web requests, default repository", "default"),
          new Variant("web requests, indexed repository", "indexed"));
    }
  }

  @Command(
      name = "bullmq",
      description =
          "BullMQ with 20 workers and as many producers on one queue with a hash tag. Needs"
              + " node and npm, and takes about five minutes.")
  static final class BullMq extends LibraryBenchmark {
    @Option(names = "--prefix", description = "Of the keys; without braces, they are in any slot.")
    String prefix = "{bull}";

    @Override
    Process startLibrary(Testbed testbed) throws Exception {
      String directory =
          testbed.run(Testbed.ROOT.resolve("scripts/dev/lib/fetch-library"), "bullmq").strip();
      return testbed.start("node", Path.of(directory, "queue-load.js"));
    }

    @Override
    List<Variant> variants() {
      return List.of(
          new Variant("jobs, 20 clients", "20 " + prefix),
          new Variant("jobs, one client with a concurrency of 20", "1 " + prefix));
    }

    /**
     * The first client uses a node that forwards its scripts, as most nodes do. Otherwise the ring
     * of each cluster would decide the result of a single client.
     */
    @Override
    String arguments(Variant variant, Servers side) throws IOException {
      int first = 0;
      if (side.entries().size() > 1) {
        long slot = side.call("CLUSTER", "KEYSLOT", prefix).number();
        for (RedisValue range : side.call("CLUSTER", "RANGES").items()) {
          List<RedisValue> ends = range.items().get(1).items();
          if (ends.get(0).number() <= slot && slot <= ends.get(1).number()) {
            first = Testbed.masterPort(range) == side.port() ? 1 : 0;
          }
        }
      }
      return variant.arguments() + " " + first;
    }
  }
}
