package dev.rondo.server.simulation;

import dev.rondo.cluster.antientropy.RepairSettings;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.Effort;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands and transactions on several keys beside plain ones are strictly serializable. */
final class SeveralKeysSimulationTest {
  private static final Duration STORM = Duration.ofSeconds(Effort.of(6, 8));

  /**
   * Commands on the keys {@code <0}, {@code <1} and {@code <2}.
   *
   * @param read of one key
   */
  private record Family(String name, String read, List<String> writes) {
    static final Family SESSIONS =
        new Family(
            "session",
            "GET %s",
            List.of(
                "SET <0 $",
                "SET <0 $",
                "SETNX <1 $",
                "GETDEL <0",
                "GETDEL <1",
                "DEL <0",
                "DEL <1 <0",
                "DEL <0 <2",
                "RENAME <0 <1",
                "RENAME <1 <0",
                "RENAMENX <1 <2",
                "COPY <2 <0",
                "COPY <0 <2 REPLACE",
                "MSET <0 $ <1 $",
                "MGET <0 <1 <2",
                "MSETNX <2 $ <1 $"));
    static final Family QUEUES =
        new Family(
            "queue",
            "LRANGE %s 0 -1",
            List.of(
                "LPUSH <0 $",
                "LPUSH <0 $",
                "LPUSH <0 $",
                "RPOPLPUSH <0 <1",
                "LMOVE <0 <2 RIGHT LEFT",
                "BLMOVE <0 <1 RIGHT LEFT 0.02",
                "RPOPLPUSH <1 <0",
                "MULTI; RPOP <1; LPUSH <2 $; EXEC",
                "RPOP <1",
                "RPOP <2",
                "LMPOP 2 <2 <1 RIGHT"));
    static final Family SETS =
        new Family(
            "set",
            "SMEMBERS %s",
            List.of(
                "SADD <0 %",
                "SADD <0 %",
                "SADD <1 %",
                "SREM <0 %",
                "SREM <1 %",
                "SREM <2 %",
                "SMOVE <0 <1 %",
                "SMOVE <1 <0 %",
                "SUNIONSTORE <2 <0 <1",
                "SDIFFSTORE <2 <0 <1",
                "DEL <1 <2"));
    static final Family HASHES =
        new Family(
            "hash",
            "HGETALL %s",
            List.of("HSET <0 % $", "HSET <1 % $", "HSET <0 % $", "HDEL <0 %", "DEL <0 <1"));
    static final Family BANK =
        new Family(
            "account",
            "GET %s",
            List.of(
                "PAY <0 <1 < 1",
                "PAY <2 <0 < 10",
                "SCRIPTPAY <1 <0 < 1",
                "SCRIPTPAY <0 <2 < 10",
                "SCRIPTPAY <2 <1 < 1",
                "MULTI; INCRBY <1 -5; INCRBY <2 5; GET <0; EXEC",
                "MGET <0 <1 <2",
                "GET <0",
                "GET <1",
                "GET <2",
                "SET <0 $",
                "SET <1 $",
                "GETDEL <2"));
    static final List<Family> ALL = List.of(SESSIONS, QUEUES, SETS, HASHES, BANK);

    /** With names that the seed chooses; for one in four they have the same slot. */
    Family named(RandomGenerator random) {
      String word = name + random.nextInt(1000) + ":";
      String prefix = random.nextInt(4) == 0 ? "{" + word + "}" : word;
      return new Family(
          prefix, read, writes.stream().map(line -> line.replace("<", prefix)).toList());
    }

    List<String> keys() {
      return Stream.of(0, 1, 2).map(digit -> name + digit).toList();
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

    Scene(Simulation simulation, int nodes, int replicas) {
      random = simulation.newRandom();
      // with one replica, any fault is the loss of a majority, and fallback nodes would take writes
      boolean sloppy = random.nextBoolean() && replicas > 1;
      cluster =
          FormedRings.formed(
              new SimCluster(
                  simulation,
                  nodes,
                  1,
                  sloppy,
                  random.nextInt(20),
                  RepairSettings.DEFAULT,
                  List.of(""),
                  replicas));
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
            check.accept(traffic);
          });
    }

    void checkUnderFaults(Runnable meanwhile) {
      write(SimClient.thinking(100), STORM);
      read(SimClient.thinking(50), STORM);
      Faults.startOneAtATime(cluster, Faults.THAT_KEEP_DISKS, STORM);
      meanwhile.run();
      cluster.runOut(STORM);
      check(Traffic::checkIsAsOnOneServerThatFails);
    }

    void changeRing() {
      for (int i = 0; i < 3; i++) {
        MovementSimulationTest.change(cluster, random);
        cluster.simulation.runFor(Duration.ofMillis(500 + random.nextInt(2000)));
      }
    }
  }

  /** In turn: five nodes with three replicas, three nodes, and five with five replicas. */
  private static void scenes(int count, Consumer<Scene> test) {
    Seeds.run(
        Seeds.count(count),
        simulation -> {
          int turn = Math.floorMod(simulation.seed(), 3);
          test.accept(new Scene(simulation, turn == 2 ? 3 : 5, turn == 0 ? 5 : 3));
        });
  }

  @Test
  void writesOverSeveralSlotsActAsOnOneServer() {
    scenes(
        3,
        scene -> {
          scene.write(Duration.ofMillis(3), Duration.ofMillis(Effort.of(200, 500)));
          scene.check(Traffic::checkIsAsOnOneServer);
        });
  }

  @Test
  void writesOverSeveralSlotsActAsOnOneServerWhileSlotsMove() {
    scenes(
        2,
        scene -> {
          scene.write(SimClient.thinking(40), STORM);
          scene.changeRing();
          scene.cluster.runOut(STORM);
          scene.check(Traffic::checkIsAsOnOneServer);
        });
  }

  @Test
  void severalKeysActAsOnOneServerUnderFaults() {
    scenes(3, scene -> scene.checkUnderFaults(() -> {}));
  }

  /** An ordinary build has the moving slots and the faults in separate scenarios. */
  @Test
  @Tag("slow")
  void severalKeysActAsOnOneServerWhileSlotsMoveUnderFaults() {
    scenes(2, scene -> scene.checkUnderFaults(scene::changeRing));
  }

  @Test
  void severalKeysWithOneReplicaActAsOnOneServerUnderFaults() {
    Seeds.run(Seeds.count(1), simulation -> new Scene(simulation, 3, 1).checkUnderFaults(() -> {}));
  }
}
