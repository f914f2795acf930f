package dev.rondo.server.benchmark;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.rondo.server.redis.reply.RedisValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * A real client library on Rondo and on Redis. One process runs it for all rounds, because it has a
 * JIT compiler too. It reads a line for each round: seconds, its variant, the first port and the
 * number of ports. It answers with all operations, those per second, and errors.
 */
abstract class LibraryBenchmark extends Benchmark {
  private static final int WARM_UP_TURNS = 3;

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
    Table table =
        new Table(
            "per second | Redis | Rondo | relative to Redis | CPU time without the JIT"
                + " compiler, relative to Redis | errors, Redis / Rondo");
    Table ofBuilds =
        new Table(
            "per second | the other build | Rondo relative to it | CPU time without the JIT"
                + " compiler, relative to it | its errors");
    // In turns, because a build that was warmed up first would have idle time to finish compiling.
    progress("warming up");
    int turnSeconds = Math.max(1, warmUp / variants().size() / WARM_UP_TURNS);
    for (Variant variant : variants()) {
      var unused =
          Rounds.inTurns(
              WARM_UP_TURNS, builds, build -> measure(library, variant, build, turnSeconds));
    }
    for (Variant variant : variants()) {
      Rounds<Servers, Outcome> runs =
          Rounds.inTurns(rounds, sides, side -> measure(library, variant, side, seconds));
      table.row(
          variant.title,
          runs.of(redis, Outcome::throughput).text(0),
          runs.of(rondo, Outcome::throughput).text(0),
          runs.ratio(rondo, redis, Outcome::throughput).text(2),
          runs.ratio(rondo, redis, Outcome::cpuMicros).text(2),
          runs.of(redis, Outcome::errors).sum() + " / " + runs.of(rondo, Outcome::errors).sum());
      for (Servers other : builds.subList(1, builds.size())) {
        ofBuilds.row(
            variant.title,
            runs.of(other, Outcome::throughput).text(0),
            runs.ratio(rondo, other, Outcome::throughput).text(2),
            runs.ratio(rondo, other, Outcome::cpuMicros).text(2),
            runs.of(other, Outcome::errors).sum());
      }
    }
    print(table);
    if (against != null) {
      print(ofBuilds);
    }
  }

  private Outcome measure(Process library, Variant variant, Servers side, int seconds)
      throws IOException {
    side.call("FLUSHALL");
    CpuTime before = side.cpu();
    library
        .outputWriter(UTF_8)
        .append(
            "%d %s %d %d\n"
                .formatted(seconds, arguments(variant, side), side.port(), side.entries().size()))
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
              + " log out. Takes about three minutes.")
  static final class SpringSession extends LibraryBenchmark {
    @Override
    Process startLibrary(Testbed testbed) throws Exception {
      String libraries =
          testbed.run(Testbed.ROOT.resolve("scripts/lib/fetch-library"), "spring-session").strip();
      return testbed.start(
          Testbed.JAVA,
          "-XX:TieredStopAtLevel=1",
          "-XX:+UseSerialGC",
          "-cp",
          libraries,
          Testbed.ROOT.resolve("scripts/lib/SpringLoad.java"));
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
              + " node and npm, and takes about three minutes.")
  static final class BullMq extends LibraryBenchmark {
    @Option(names = "--prefix", description = "Of the keys; without braces, they are in any slot.")
    String prefix = "{bull}";

    @Override
    Process startLibrary(Testbed testbed) throws Exception {
      String directory =
          testbed.run(Testbed.ROOT.resolve("scripts/lib/fetch-library"), "bullmq").strip();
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
        for (RedisValue range : side.call("CLUSTER", "SLOTS").items()) {
          List<RedisValue> fields = range.items();
          if (fields.get(0).number() <= slot && slot <= fields.get(1).number()) {
            first = fields.get(2).items().get(1).number() == side.port() ? 1 : 0;
          }
        }
      }
      return variant.arguments() + " " + first;
    }
  }
}
