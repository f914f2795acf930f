package dev.rondo.server.simulation;

import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.share.ShareSettings;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.simulation.RandomFaults.Event;
import dev.rondo.storage.Effort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/**
 * Random sequences of everything that operators and machines do, with no scenario for any case.
 * Each seed uses only a few kinds of steps, which makes their combinations likely.
 */
final class RandomFaultsSimulationTest {
  private static final int KINDS_OF_A_SEED = 5;

  @Test
  void guaranteesHoldWhateverOperatorsAndMachinesDo() {
    Seeds.run(Seeds.count(3, 40), RandomFaultsSimulationTest::play);
  }

  private static void play(Simulation simulation) {
    RandomGenerator random = simulation.newRandom();
    List<Enum<?>> kinds = someKinds(random);
    boolean grows = random.nextInt(5) == 0;
    // fallback nodes would take writes that are merged, and not linearizable
    SimCluster cluster =
        SimCluster.of(simulation, 3 + random.nextInt(3))
            .seeds(3)
            .slowPercent(random.nextInt(20))
            .build();
    cluster.needsSeedMajority = random.nextInt(4) == 0;
    cluster.shares = ShareSettings.DEFAULT;
    cluster.shareMetadata();
    Outsiders outsiders = new Outsiders(cluster);
    if (grows) {
      outsiders.growFromOneNode();
    } else {
      FormedRings.formed(cluster);
    }

    Visitors visitors = new Visitors(cluster);
    RandomFaults faults = new RandomFaults(cluster, visitors, outsiders, kinds);
    PayingClients payments =
        new PayingClients(
            cluster,
            kinds.contains(Event.FLUSH) || kinds.contains(Event.UNDO) ? 0 : 4,
            Level.Named.QUORUM);
    simulation.runFor(Duration.ofSeconds(1));
    try {
      for (int round = 0; round < Effort.of(2, 3); round++) {
        faults.round();
        faults.repair();
      }
      payments.finishAndCheck();
      visitors.checkAllAreServed();
      cluster.repair(); // brings back what only one replica has kept
      faults.failOver();
      visitors.checkAllAreServed();
      visitors.checkHistories();
    } catch (AssertionError | RuntimeException failure) {
      throw new AssertionError(
          "%s\nthe steps:\n%s%s".formatted(failure, faults, cluster.describe()), failure);
    }
  }

  private static List<Enum<?>> someKinds(RandomGenerator random) {
    List<Enum<?>> rest = new ArrayList<>(RandomFaults.KINDS);
    List<Enum<?>> kinds = new ArrayList<>();
    while (kinds.size() < KINDS_OF_A_SEED) {
      kinds.add(rest.remove(random.nextInt(rest.size())));
    }
    return kinds;
  }
}
