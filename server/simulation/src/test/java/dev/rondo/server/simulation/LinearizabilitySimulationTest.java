package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.simulation.SimCommand.Kind;
import dev.rondo.storage.Effort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * At QUORUM, a cluster should look like a single Redis server as long as each slot has a majority
 * of its replicas. QUORUM is checked with one fault at a time, and SERIAL with several.
 */
final class LinearizabilitySimulationTest {
  private static final Duration STORM = Duration.ofSeconds(Effort.of(6, 10));

  /** All commands on few keys, from clients that change between the nodes. */
  static List<Workload> busy() {
    return busy(Level.Named.QUORUM);
  }

  private static List<Workload> busy(Level level) {
    Workload any =
        new Workload(
            List.of(
                Kind.GET,
                Kind.GET,
                Kind.GET,
                Kind.SET,
                Kind.SET_NX,
                Kind.SET_PX,
                Kind.SET_NX_PX,
                Kind.SET_IFEQ,
                Kind.SET_IFEQ,
                Kind.SET_IFNE,
                Kind.DELEX_IFEQ,
                Kind.GET_AND_SET,
                Kind.INCR,
                Kind.INCR,
                Kind.DEL,
                Kind.PEXPIRE),
            SimClient.keys("k", 4),
            SimClient.thinking(40),
            level,
            "");
    Workload sessions =
        new Workload(
            List.of(Kind.GET, Kind.GET, Kind.SET_EX, Kind.PEXPIRE, Kind.PEXPIRE),
            SimClient.keys("session", 6),
            SimClient.thinking(40),
            level,
            "");
    List<Workload> all = new ArrayList<>(Collections.nCopies(8, any));
    all.addAll(List.of(sessions, sessions));
    return all;
  }

  private SimCluster formed(Simulation simulation) {
    RandomGenerator random = simulation.newRandom();
    return SimCluster.of(simulation, 3 + random.nextInt(3))
        .sloppy(random.nextBoolean())
        .slowPercent(random.nextInt(20))
        .fixedShares()
        .formed();
  }

  private static void check(SimCluster cluster) {
    cluster.healAndFinishPlans();
    cluster.history.checkAllAnswered();
    cluster.history.checkIsLinearizable();
  }

  /** An ordinary build runs these clients without faults only while slots move. */
  @Test
  @Tag("slow")
  void historiesAreLinearizableWithoutFaults() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster = formed(simulation);
          Workload.start(cluster, busy(), STORM);
          simulation.runFor(STORM);
          check(cluster);
        });
  }

  @Test
  void historiesAreLinearizableWhileSlotsMove() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster = formed(simulation);
          Workload.start(cluster, busy(), STORM);
          changeRing(cluster);
          cluster.runOut(STORM);
          check(cluster);
          assertThat(cluster.history.operations())
              .filteredOn(operation -> operation.at.isServing())
              .noneMatch(operation ->
                  operation.reply().matches(".*(coordinates the slot|not a replica).*"));
        });
  }

  private static void changeRing(SimCluster cluster) {
    RandomGenerator random = cluster.simulation.newRandom();
    for (int i = 0; i < 4; i++) {
      MovementSimulationTest.change(cluster, random);
      cluster.simulation.runFor(Duration.ofMillis(500 + random.nextInt(3000)));
    }
  }

  @Test
  void historiesAreLinearizableUnderFaults() {
    Seeds.run(
        Seeds.count(2, 10),
        simulation -> {
          SimCluster cluster = formed(simulation);
          Workload.start(cluster, busy(), STORM);
          Faults.startOneAtATime(cluster, Faults.THAT_KEEP_DISKS, STORM);
          simulation.runFor(STORM);
          check(cluster);
        });
  }

  @Test
  void historiesAreLinearizableWhileSlotsMoveUnderFaults() {
    Seeds.run(
        Seeds.count(5),
        simulation -> {
          SimCluster cluster = formed(simulation);
          Workload.start(cluster, busy(), STORM);
          Faults.startOneAtATime(cluster, Faults.THAT_KEEP_DISKS, STORM);
          changeRing(cluster);
          cluster.runOut(STORM);
          check(cluster);
        });
  }

  /** Faults overlap, so slots lose their majority. */
  @Test
  void serialHistoriesAreLinearizableWithoutMajority() {
    // expiry needs a majority of correct clocks
    List<Fault> harms = Faults.THAT_KEEP_DISKS.stream().filter(harm -> !harm.isOfClock()).toList();
    Seeds.run(
        Seeds.count(2, 10),
        simulation -> {
          SimCluster cluster = formed(simulation);
          Workload.start(cluster, busy(Level.Named.SERIAL), STORM);
          Faults.start(cluster, harms, STORM);
          simulation.runFor(STORM);
          check(cluster);
        });
  }
}
