package dev.rondo.server.simulation;

import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.Effort;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Commands and transactions on several keys beside plain ones are strictly serializable. That holds
 * under faults and while slots move.
 */
final class SeveralKeysSimulationTest {
  private static final Duration STORM = Duration.ofSeconds(Effort.of(6, 8));

  /** Clients of each mix in a cluster. */
  private static final class Scene {
    final SimCluster cluster;
    final RandomGenerator random;
    final Map<CommandMix, Traffic> traffics = new LinkedHashMap<>();

    Scene(Simulation simulation, int nodes, int replicas) {
      random = simulation.newRandom();
      // with one replica, any fault is the loss of a majority, and fallback nodes would take writes
      boolean sloppy = random.nextBoolean() && replicas > 1;
      cluster =
          SimCluster.of(simulation, nodes)
              .sloppy(sloppy)
              .slowPercent(random.nextInt(20))
              .replicas(replicas)
              .fixedShares()
              .formed();
      simulation.runFor(Duration.ofSeconds(1)); // until the leases are granted
      CommandMix.ALL.forEach(mix -> traffics.put(mix.named(random), new Traffic(cluster)));
    }

    void write(Duration thinking, Duration duration) {
      traffics.forEach((mix, traffic) -> traffic.start(4, mix.writes(), thinking, duration));
    }

    void read(Duration thinking, Duration duration) {
      traffics.forEach((mix, traffic) -> traffic.start(1, mix.reads(), thinking, duration));
    }

    void check(Consumer<Traffic> check) {
      cluster.healAndFinishPlans();
      traffics.forEach((mix, traffic) -> {
        mix.reads().forEach(traffic::ask);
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
          int turn = simulation.schedule().variant("layout", List.of(0, 1, 2));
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
