package dev.rondo.server.simulation;

import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Commands on several keys, in clusters of three and of five nodes. */
final class SeveralKeysSimulationTest {
  private static final Duration STORM = Duration.ofSeconds(8);
  private static final FormedRings RINGS = new FormedRings();

  /**
   * Commands on the keys {@code <a}, {@code <b} and {@code <c}.
   *
   * @param read of one key
   */
  private record Family(String name, String read, List<String> writes) {
    static final Family SESSIONS =
        new Family(
            "session",
            "GET %s",
            List.of(
                "SET <a $",
                "SET <a $",
                "SETNX <b $",
                "GETDEL <a",
                "GETDEL <b",
                "DEL <a",
                "DEL <b <a",
                "DEL <a <c",
                "RENAME <a <b",
                "RENAME <b <a",
                "RENAMENX <b <c",
                "COPY <c <a",
                "COPY <a <c REPLACE",
                "MSET <a $ <b $",
                "MSETNX <c $ <b $"));
    static final Family QUEUES =
        new Family(
            "queue",
            "LRANGE %s 0 -1",
            List.of(
                "LPUSH <a $",
                "LPUSH <a $",
                "LPUSH <a $",
                "RPOPLPUSH <a <b",
                "LMOVE <a <c RIGHT LEFT",
                "BLMOVE <a <b RIGHT LEFT 0.02",
                "RPOPLPUSH <b <a",
                "RPOP <b",
                "RPOP <c",
                "LMPOP 2 <c <b RIGHT"));
    static final Family SETS =
        new Family(
            "set",
            "SMEMBERS %s",
            List.of(
                "SADD <a %",
                "SADD <a %",
                "SADD <b %",
                "SREM <a %",
                "SREM <b %",
                "SREM <c %",
                "SMOVE <a <b %",
                "SMOVE <b <a %",
                "SUNIONSTORE <c <a <b",
                "SDIFFSTORE <c <a <b",
                "DEL <b <c"));
    static final Family HASHES =
        new Family(
            "hash",
            "HGETALL %s",
            List.of("HSET <a % $", "HSET <b % $", "HSET <a % $", "HDEL <a %", "DEL <a <b"));
    static final List<Family> ALL = List.of(SESSIONS, QUEUES, SETS, HASHES);

    /** With names that the seed chooses; for one in four they have the same slot. */
    Family named(RandomGenerator random) {
      String word = name + random.nextInt(1000);
      String prefix = random.nextInt(4) == 0 ? "{" + word + "}" : word;
      return new Family(
          prefix, read, writes.stream().map(line -> line.replace("<", prefix)).toList());
    }

    List<String> keys() {
      return Stream.of("a", "b", "c").map(letter -> name + letter).toList();
    }

    List<String> reads() {
      return keys().stream().map(read::formatted).toList();
    }
  }

  /** Clients of each family in a cluster. */
  private static final class Scene {
    final SimCluster cluster;
    final RandomGenerator random;
    final Map<Family, Traffic> traffics = new LinkedHashMap<>();

    Scene(Simulation simulation, int nodes) {
      random = simulation.newRandom();
      cluster =
          RINGS.formed(new SimCluster(simulation, nodes, random.nextBoolean(), random.nextInt(20)));
      simulation.runFor(Duration.ofSeconds(1)); // until the leases are granted
      Family.ALL.forEach(family -> traffics.put(family.named(random), new Traffic(cluster)));
    }

    void write(Duration thinking, Duration duration) {
      traffics.forEach((family, traffic) -> traffic.start(4, family.writes(), thinking, duration));
    }

    void read(Duration thinking, Duration duration) {
      traffics.forEach((family, traffic) -> traffic.start(1, family.reads(), thinking, duration));
    }

    void check(Consumer<Traffic> check) {
      cluster.healAndFinishPlans();
      traffics.forEach(
          (family, traffic) -> {
            family.reads().forEach(traffic::ask);
            if (family.read().equals(Family.QUEUES.read())) {
              traffic.checkNoItemIsLost(family.keys());
            }
            check.accept(traffic);
          });
    }

    void changeRing() {
      for (int i = 0; i < 3; i++) {
        MovementSimulationTest.change(cluster, random);
        cluster.simulation.runFor(Duration.ofMillis(500 + random.nextInt(2000)));
      }
    }
  }

  private static void scenes(int count, Consumer<Scene> test) {
    Seeds.run(
        Seeds.count(count),
        simulation -> test.accept(new Scene(simulation, simulation.seed() % 2 == 0 ? 3 : 5)));
  }

  @Test
  void writesOverSeveralSlotsActAsOnOneServer() {
    scenes(
        4,
        scene -> {
          scene.write(Duration.ofMillis(3), Duration.ofMillis(500));
          scene.check(Traffic::checkIsAsOnOneServer);
        });
  }

  @Test
  void writesOverSeveralSlotsActAsOnOneServerWhileSlotsMove() {
    scenes(
        2,
        scene -> {
          scene.write(Duration.ofMillis(40), STORM);
          scene.changeRing();
          scene.cluster.simulation.runFor(STORM);
          scene.check(Traffic::checkIsAsOnOneServer);
        });
  }

  @Test
  void eachOfSeveralKeysIsLinearizableUnderFaults() {
    scenes(
        6,
        scene -> {
          scene.write(Duration.ofMillis(100), STORM);
          scene.read(Duration.ofMillis(50), STORM);
          Faults.startOneAtATime(scene.cluster, Faults.THAT_KEEP_DISKS, STORM);
          scene.cluster.simulation.runFor(STORM);
          scene.check(Traffic::checkEachKeyIsLinearizable);
        });
  }
}
