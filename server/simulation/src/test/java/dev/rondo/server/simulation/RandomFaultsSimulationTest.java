package dev.rondo.server.simulation;

import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.Effort;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/**
 * Random sequences of everything that operators and machines do, with no scenario for any case. The
 * seed also chooses the {@link Deployment}.
 */
final class RandomFaultsSimulationTest {

  @Test
  void guaranteesHoldWhateverOperatorsAndMachinesDo() {
    Seeds.run(Seeds.count(3, 46), RandomFaultsSimulationTest::play);
  }

  /**
   * Notifications make new leaseholders fetch rows, which could hide mistakes from other checks.
   */
  @Test
  void expiriesArePublishedWhateverOperatorsAndMachinesDo() {
    Seeds.run(Seeds.count(1, 24), RandomFaultsSimulationTest::playWithExpiries);
  }

  @Test
  void scansWatchesAndMessagesAreRightWhateverOperatorsAndMachinesDo() {
    Seeds.run(Seeds.count(2, 24), RandomFaultsSimulationTest::playAsOneServer);
  }

  private static void playAsOneServer(Simulation simulation) {
    Deployment deployment = Deployment.any(simulation);
    SimCluster cluster = deployment.build(simulation);
    cluster.shareMetadata();
    Outsiders outsiders = new Outsiders(cluster);
    FormedRings.formed(cluster);
    Visitors visitors = new Visitors(cluster);
    Scanners scanners = new Scanners(cluster, visitors::mayHaveLostKeys);
    Watchers watchers = new Watchers(cluster);
    Subscribers subscribers = new Subscribers(cluster);
    RandomFaults faults = new RandomFaults(cluster, visitors, outsiders);
    simulation.runFor(Duration.ofSeconds(5));
    visitors.awaitSessions();
    try {
      for (int round = 0; round < 3 - deployment.regions().size(); round++) {
        faults.round(round);
        faults.repair();
      }
      simulation.runFor(Duration.ofSeconds(5));
      subscribers.stop();
      simulation.runFor(Duration.ofSeconds(5));
      scanners.check();
      watchers.check();
      subscribers.check();
      visitors.checkHistories();
    } catch (AssertionError | RuntimeException failure) {
      throw new AssertionError(
          "%s\nin %s, after:\n%s%s".formatted(failure, deployment, faults, cluster.describe()),
          failure);
    }
  }

  private static void playWithExpiries(Simulation simulation) {
    Deployment deployment = Deployment.oftenWithRegions(simulation);
    SimCluster cluster = deployment.build(simulation);
    cluster.shareMetadata();
    ExpiryEvents expiries = new ExpiryEvents(cluster);
    Outsiders outsiders = new Outsiders(cluster);
    FormedRings.formed(cluster);

    Visitors visitors = new Visitors(cluster);
    RandomFaults faults = new RandomFaults(cluster, visitors, outsiders);
    expiries.start(visitors::mayHaveLostKeys);
    faults.beforeStep = expiries::burst;
    simulation.runFor(Duration.ofSeconds(1));
    visitors.awaitSessions();
    try {
      for (int round = 0; round < 3 - deployment.regions().size(); round++) {
        faults.round(round);
        faults.repair();
      }
      faults.failOver();
      simulation.runFor(Duration.ofSeconds(5));
      cluster.heal();
      expiries.check();
      visitors.checkHistories();
    } catch (AssertionError | RuntimeException failure) {
      throw new AssertionError(
          "%s\nin %s, after:\n%s%s".formatted(failure, deployment, faults, cluster.describe()),
          failure);
    }
  }

  private static void play(Simulation simulation) {
    Deployment deployment = Deployment.any(simulation);
    SimCluster cluster = deployment.build(simulation);
    cluster.shareMetadata();
    Outsiders outsiders = new Outsiders(cluster);
    if (deployment.regions().size() == 1 && simulation.randomFor("growth").nextInt(5) == 0) {
      outsiders.growFromOneNode();
    } else {
      FormedRings.formed(cluster);
    }

    Visitors visitors = new Visitors(cluster);
    SharedKeys sharedKeys = new SharedKeys(cluster);
    MixedLevels mixedLevels = new MixedLevels(cluster, visitors::mayHaveLostKeys);
    // the guarantee of the lag does not cover writes at fallback nodes
    Diarists diarists =
        deployment.regions().size() == 1 || deployment.isSloppy()
            ? null
            : new Diarists(cluster, new ReportedLags(cluster), visitors::mayHaveLostKeys);
    SharedCounters counters = new SharedCounters(cluster, deployment.isSloppy());
    RandomFaults faults = new RandomFaults(cluster, visitors, outsiders);
    simulation.runFor(Duration.ofSeconds(1));
    visitors.awaitSessions();
    int rounds = Effort.of(3, 4) - deployment.regions().size(); // regions need more CPU time
    try {
      for (int round = 0; round < rounds; round++) {
        faults.round(round);
        faults.repair();
      }
      faults.checkPaymentsAndPipelines();
      visitors.checkAllAreServed();
      counters.stop();
      mixedLevels.check();
      sharedKeys.checkRegionsAgree();
      if (diarists != null) {
        diarists.stop();
      }
      counters.check(visitors.mayHaveLostKeys());
      cluster.repair(); // brings back what only one replica has kept
      faults.failOver();
      visitors.checkAllAreServed();
      visitors.checkHistories();
    } catch (AssertionError | RuntimeException failure) {
      throw new AssertionError(
          "%s\nin %s, after:\n%s%s".formatted(failure, deployment, faults, cluster.describe()),
          failure);
    }
  }
}
