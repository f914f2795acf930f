package dev.rondo.server.benchmark;

import dev.rondo.server.redis.reply.RedisValue;
import dev.rondo.server.tools.bench.Workload;
import dev.rondo.server.tools.client.RedisConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "regions",
    description =
        "WAN traffic, catching up after a partition, and latency in two regions at"
            + " LOCAL_QUORUM. All clients use the first region. Takes about eight minutes.")
final class RegionsBenchmark extends Benchmark {
  private static final List<String> SETTINGS =
      List.of(
          "--node-memory",
          "1gb",
          "--consistency-read",
          "local_quorum",
          "--consistency-write",
          "local_quorum");
  private static final int IDLE_SECONDS = 5;
  private static final int SETS = 2000;
  private static final int SET_BYTES = 2000;
  private static final int LOW_RATE = 30;
  private static final int MAX_SETTLING_ROUNDS = 20;
  private static final double QUIET_CPUS = 0.15;
  private static final int SAMPLED_KEYS = 1000;
  private static final int MAX_CATCH_UP_SECONDS = 600;
  private static final String HINTS = "rondo_hints_pending";

  @Option(names = "--nodes", description = "Nodes in each region.")
  int nodes = 3;

  @Option(
      names = "--wan-delay",
      description = "The round trip between the regions, in milliseconds.")
  int wanDelay = 70;

  @Option(names = "--writes", description = "Writes during the partition.")
  int writes = 100_000;

  @Option(names = "--bytes", description = "The size of each of them.")
  int bytes = 200;

  @Option(names = "--rounds", description = "Measurements of each figure.")
  int rounds = 3;

  @Option(names = "--seconds", description = "The duration of a measurement of latency.")
  int seconds = 5;

  @Option(
      names = "--warm-up",
      description = "Seconds of load on each cluster before the first one.")
  int warmUp = 20;

  private int fills;

  @Override
  void run(Testbed testbed) throws Exception {
    Servers all =
        testbed.cluster(
            2 * nodes, List.of("--data-centres", 2, "--wan-delay", wanDelay), settings());
    Servers near = region(all, 0);
    Table table = new Table("two regions, round trip of " + wanDelay + " ms", "result");
    compareLatency(testbed, near, table);
    table.row(
        "idle WAN bytes per second and pair of nodes", repeat(near, this::idleWanBytes).text(0));
    table.row(
        "WAN bytes for a SET of 2,000 incompressible bytes",
        repeat(near, this::wanBytesPerSet).text(0));
    table.row(
        "seconds to catch up on %,d writes of %,d bytes, while writes go on"
            .formatted(writes, bytes),
        repeat(near, _ -> catchUp(testbed, near, region(all, 1))).text(1));
    print(table);
  }

  private List<?> settings() {
    return List.of(SETTINGS, "--cluster-replicas", Math.min(3, nodes));
  }

  /** scripts/cluster assigns the nodes to the regions in turn. */
  private Servers region(Servers all, int region) {
    return all.through(
        "two regions",
        IntStream.range(0, nodes).mapToObj(i -> all.processes().get(2 * i + region)).toList());
  }

  private Sample repeat(Servers near, Rounds.Measurement<Servers, Double> measurement)
      throws Exception {
    return Rounds.inTurns(rounds, List.of(near), measurement).of(near, value -> value);
  }

  private void compareLatency(Testbed testbed, Servers near, Table table) throws Exception {
    Servers alone = testbed.cluster(nodes, List.of(), settings());
    Workload spring = workload(Workload.Mix.SPRING, 200);
    List<Servers> sides = List.of(near, alone);
    for (Servers side : sides) {
      side.fill(spring);
      side.measure(spring, 10 * LOW_RATE, warmUp);
    }
    for (Servers side : sides) {
      awaitCompilers(side, spring);
    }
    Rounds<Servers, Result> runs =
        Rounds.inTurns(rounds, sides, side -> side.measure(spring, LOW_RATE, seconds));
    Testbed.discard(alone);
    table.row(
        "median latency of a request of Spring Session, ms", runs.of(near, Result::p50).text(2));
    table.row("the same in one region alone", runs.of(alone, Result::p50).text(2));
    table.row("the ratio of the two", runs.ratio(near, alone, Result::p50).text(2));
    table.row(
        "failed requests",
        runs.of(near, Result::failures).sum() + runs.of(alone, Result::failures).sum());
  }

  /** All nodes share one machine, so their compilers would decide the latency. */
  private void awaitCompilers(Servers side, Workload workload) throws IOException {
    double busyCpus = 1;
    for (int i = 0; i < MAX_SETTLING_ROUNDS && busyCpus > QUIET_CPUS; i++) {
      CpuTime before = side.cpu();
      Result result = side.measure(workload, LOW_RATE, seconds);
      busyCpus = side.cpu().compilerMicrosSince(before) / (seconds * 1e6);
      progress("%s, compilers use %.2f CPUs: %s".formatted(side, busyCpus, result));
    }
  }

  private double idleWanBytes(Servers near) throws Exception {
    long before = wanBytes(near);
    TimeUnit.SECONDS.sleep(IDLE_SECONDS);
    return (double) (wanBytes(near) - before) / IDLE_SECONDS / (nodes * nodes);
  }

  /** Counts both directions, and subtracts what an idle cluster sends in the same time. */
  private double wanBytesPerSet(Servers near) throws Exception {
    long before = wanBytes(near);
    long began = System.nanoTime();
    write(near, SETS, SET_BYTES);
    Testbed.await("the other region", () -> near.metric(HINTS) == 0);
    TimeUnit.MILLISECONDS.sleep(1000 + 2L * wanDelay);
    long after = wanBytes(near);
    TimeUnit.NANOSECONDS.sleep(System.nanoTime() - began);
    long idle = wanBytes(near) - after;
    return (double) (after - before - idle) / SETS;
  }

  private static long wanBytes(Servers near) throws IOException {
    return Long.parseLong(Files.readString(near.directory().resolve("wan/data/bytes")));
  }

  /** Writes new keys, and returns their prefix. */
  private String write(Servers near, int keys, int size) throws IOException {
    String prefix = "fill" + ++fills + ":";
    near.fill(strings(prefix, keys, size, false));
    return prefix;
  }

  /** Ends when no hint is left, and the far region serves a sample of the keys. */
  private double catchUp(Testbed testbed, Servers near, Servers far) throws Exception {
    testbed.control(near, "await");
    testbed.control(near, "cut");
    Testbed.await("the partition", () -> liveMembers(near) == nodes);
    String prefix = write(near, writes, bytes);
    testbed.control(near, "heal");
    long began = System.nanoTime();
    try (RedisConnection client = RedisConnection.open(near.entries().getFirst())) {
      for (int i = 1; secondsSince(began) < MAX_CATCH_UP_SECONDS; i++) {
        client.call("SET", prefix + "later:" + i, "x".repeat(bytes));
        TimeUnit.MILLISECONDS.sleep(10);
        double elapsed = secondsSince(began);
        if (i % 25 == 0 && near.metric(HINTS) == 0 && hasSample(far, prefix)) {
          return elapsed;
        }
      }
    }
    throw new IOException("the other region did not catch up in " + MAX_CATCH_UP_SECONDS + " s");
  }

  private static int liveMembers(Servers near) throws IOException {
    int live = 0;
    for (RedisValue member : near.call("CLUSTER", "MEMBERS").items()) {
      live += member.fields().get("status").toString().equals("live") ? 1 : 0;
    }
    return live;
  }

  private boolean hasSample(Servers far, String prefix) throws IOException {
    try (RedisConnection connection = RedisConnection.open(far.entries().getFirst())) {
      for (int key = writes - 1; key >= 0; key -= 1 + writes / SAMPLED_KEYS) {
        connection.send("EXISTS", "%s%012d".formatted(prefix, key));
        connection.flush();
        if (!connection.read().equals(new RedisValue.Whole(1))) {
          return false;
        }
      }
      return true;
    }
  }
}
