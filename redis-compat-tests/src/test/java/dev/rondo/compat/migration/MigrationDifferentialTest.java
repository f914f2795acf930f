package dev.rondo.compat.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.compat.migration.RedisDeployment.Kind;
import dev.rondo.compat.support.RawClient;
import dev.rondo.compat.support.RedisProcess;
import dev.rondo.compat.support.RedisUnderTest;
import dev.rondo.compat.support.RondoCluster;
import dev.rondo.compat.support.RondoProcess;
import dev.rondo.storage.Effort;
import dev.rondo.storage.RandomSeed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Imports and exports under random traffic, and compares both sides itself.
 *
 * <p>{@code -Drondo.seed=42} replays a seed. {@code -Drondo.migration.minutes=15} repeats
 * everything with fresh seeds for that long. That, and {@code -Pslow}, use three nodes.
 */
class MigrationDifferentialTest {
  private static final Duration SOAK =
      Duration.ofMinutes(Long.getLong("rondo.migration.minutes", 0));
  private static final boolean IS_FULL = Effort.IS_FULL || !SOAK.isZero();

  /** Written during an export to a file, which is not a snapshot of it. */
  private static final int BUSY_DATABASE = 7;

  private static RondoCluster cluster;

  @TempDir Path directory;

  @BeforeAll
  static void start() {
    RondoProcess.requirePackaged();
    RedisProcess.requireVersion8();
    cluster = RondoCluster.startPatient(IS_FULL ? 3 : 1);
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  /** Lazy, so that the time decides how many there are. */
  @TestFactory
  Stream<DynamicTest> bothSidesAreEqual() {
    long endNanos = System.nanoTime() + SOAK.toNanos();
    Kind[] kinds = Kind.values();
    return IntStream.iterate(0, i -> i < kinds.length || System.nanoTime() < endNanos, i -> i + 1)
        .mapToObj(i -> {
          Kind kind = kinds[i % kinds.length];
          long seed = Long.getLong(RandomSeed.PROPERTY, RandomSeed.get(1, !SOAK.isZero()) + i);
          return DynamicTest.dynamicTest(kind + ", seed " + seed, () -> migrate(kind, seed));
        });
  }

  private void migrate(Kind kind, long seed) throws IOException, InterruptedException {
    Random random = new Random(seed);
    RondoProcess rondo = cluster.node(Math.floorMod(seed, cluster.nodes().size()));
    RedisDeployment.awaitReply(rondo, "FLUSHALL", "+OK");
    try (RedisDeployment redis = new RedisDeployment(kind, random)) {
      importFrom(redis, kind, rondo, random);
      if (kind == Kind.STANDALONE) {
        exportToFile(rondo, random);
      }
      // as a target, the others hardly differ from a standalone server
      if (IS_FULL || kind == Kind.STANDALONE || kind == Kind.CLUSTER) {
        exportTo(redis, kind, rondo, random);
      }
    } catch (RuntimeException | AssertionError e) {
      throw new AssertionError(
          kind + " fails with -Drondo.seed=" + seed + ": " + e.getMessage(), e);
    }
  }

  private void importFrom(RedisDeployment redis, Kind kind, RondoProcess rondo, Random random)
      throws IOException, InterruptedException {
    try (RandomTraffic traffic = new RandomTraffic(random, redis.masters(), redis.databases())) {
      traffic.send(2_000);
      try (RunningCopy copy = begin("import", RedisDeployment.url(redis.entry()), rondo)) {
        traffic.sendUntil(copy::isFollowing);
        if (kind == Kind.SENTINEL) {
          redis.failOver(traffic, random.nextBoolean());
        }
        try (RandomTraffic last = new RandomTraffic(random, redis.masters(), redis.databases())) {
          cutOver(copy, last, random);
        }
        awaitEqual(List.of(rondo), redis.masters(), copy.output());
      }
    }
  }

  private void exportTo(RedisDeployment redis, Kind kind, RondoProcess rondo, Random random)
      throws IOException, InterruptedException {
    redis.masters().forEach(master -> RedisDeployment.awaitReply(master, "FLUSHALL", "+OK"));
    try (RawClient client = rondo.connect()) {
      client.call("CONFIG", "SET", "notify-keyspace-events", random.nextBoolean() ? "KA" : "");
    }
    RedisProcess target = kind == Kind.REPLICA ? redis.masters().getFirst() : redis.entry();
    try (RandomTraffic traffic = new RandomTraffic(random, List.of(rondo), redis.databases());
        RunningCopy copy = begin("export", RedisDeployment.url(target), rondo)) {
      traffic.sendUntil(copy::isFollowing);
      cutOver(copy, traffic, random);
      awaitEqual(redis.masters(), List.of(rondo), copy.output());
    }
  }

  /** KEYS may omit a write that another node has just acknowledged. */
  private static void awaitEqual(
      List<? extends RedisUnderTest> target, List<? extends RedisUnderTest> source, String output) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(30))
        .untilAsserted(
            () -> Contents.assertEqual(Contents.of(target), Contents.of(source), output));
  }

  private static void cutOver(RunningCopy copy, RandomTraffic traffic, Random random)
      throws IOException, InterruptedException {
    traffic.send(100 + random.nextInt(IS_FULL ? 3_000 : 500));
    assertThat(copy.pressEnter()).as(copy::output).isZero();
    traffic.awaitExpiries();
  }

  private void exportToFile(RondoProcess rondo, Random random)
      throws IOException, InterruptedException {
    Path file = directory.resolve("dump.rdb");
    try (RandomTraffic traffic = new RandomTraffic(random, List.of(rondo), List.of(BUSY_DATABASE));
        RunningCopy copy = begin("export", file.toString(), rondo)) {
      traffic.sendUntil(() -> !copy.isAlive());
      assertThat(copy.awaitExit()).as(copy::output).isZero();
    }
    try (RedisProcess loaded = RedisProcess.startVersion8("--dir", directory.toString())) {
      for (RedisUnderTest server : List.of(rondo, loaded)) {
        try (RawClient client = RawClient.connect(server.address(), RunningCopy.LIMIT)) {
          client.call("SELECT", "" + BUSY_DATABASE);
          client.call("FLUSHDB");
        }
      }
      Contents.assertEqual(Contents.of(List.of(loaded)), Contents.of(List.of(rondo)), "the file");
    }
  }

  private RunningCopy begin(String command, String other, RondoProcess rondo) throws IOException {
    return new RunningCopy(directory, command, other, "--port", "" + rondo.port());
  }
}
