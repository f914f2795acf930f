package dev.rondo.server.benchmark;

import dev.rondo.server.tools.bench.Bench;
import dev.rondo.server.tools.bench.IntervalStats;
import dev.rondo.server.tools.bench.Workload;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "mix",
    description =
        "The default workload of rondo bench on three nodes, with plain and with cluster"
            + " clients, on Redis with two replicas, and on Redis Cluster with three such masters and WAIT 1 after each write. Takes about 15 minutes.")
final class MixBenchmark extends Benchmark {
  private static final int MAX_RATE = 1_000_000;

  @Option(names = "--sessions", description = "Sessions of 2,000 bytes.")
  int sessions = 600_000;

  @Option(names = "--rate", description = "Requests per second at which the CPU time is compared.")
  int rate = 10_000;

  @Option(names = "--rounds", description = "Measurements of each kind of client.")
  int rounds = 5;

  @Option(names = "--seconds", description = "The duration of a measurement.")
  int seconds = 10;

  @Option(names = "--warm-up", description = "Seconds of load on Rondo before the first one.")
  int warmUp = 120;

  @Option(
      names = "--step",
      description = "The rate rises by so much, until the p99 exceeds 10 ms twice in a row.")
  int step = 10_000;

  /** The side on which WAIT 1 follows each write. */
  private Servers waiting;

  @Override
  void run(Testbed testbed) throws Exception {
    Servers redis = testbed.redis(2);
    waiting = testbed.redisCluster();
    Servers plain = testbed.cluster(3, List.of("--direct-port", testbed.ports(3)));
    Servers direct = plain.withClusterClients();
    redis.fill(workload(Workload.Mix.STRINGS, sessions));
    waiting.fill(workload(Workload.Mix.STRINGS, sessions));
    direct.fill(workload(Workload.Mix.STRINGS, sessions));
    measure(direct, rate, warmUp / 2.0);
    measure(plain, rate, warmUp / 2.0);
    List<Servers> sides = List.of(redis, waiting, plain, direct);
    Rounds<Servers, Result> runs =
        Rounds.inTurns(rounds, sides, side -> measure(side, rate, seconds));
    Table table =
        new Table(
            " | CPU time per request, µs | relative to Redis | p50, ms | p99, ms | failures"
                + " | highest throughput with a p99 of 10 ms");
    for (Servers side : sides) {
      table.row(
          side + (side.equals(waiting) ? " with WAIT" : ""),
          runs.of(side, Result::cpu).text(0),
          runs.ratio(side, redis, Result::cpu).text(2),
          runs.of(side, Result::p50).text(1),
          runs.of(side, Result::p99).text(1),
          runs.of(side, Result::failures).sum(),
          Sample.number(highestRate(side), 0));
    }
    print(table);
  }

  private Result measure(Servers side, int perSecond, double duration) throws IOException {
    Bench.Load load =
        Bench.Load.of(
            Servers.CLIENTS,
            Servers.CLIENTS,
            perSecond,
            Duration.ofMillis(Math.round(1000 * duration)));
    return side.measure(workload(Workload.Mix.STRINGS, sessions), load, side.equals(waiting));
  }

  private int highestRate(Servers side) throws IOException {
    int best = 0;
    for (int tried = step; tried <= best + 2 * step && tried <= MAX_RATE; tried += step) {
      Result result = measure(side, tried, seconds);
      progress(side + ": " + result);
      if (result.p99() <= IntervalStats.LATE_MILLIS && result.failures() == 0) {
        best = tried;
      }
    }
    return best;
  }
}
