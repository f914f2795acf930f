package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.simulation.SimCommand.Kind;
import dev.rondo.storage.table.Family;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The other scenarios rely on stores that leave their memory with a few rows. */
final class StoreSimulationTest {
  private static final Duration WORK = Duration.ofSeconds(4);
  private static final Duration THINKING = Duration.ofMillis(10);

  @Test
  void fewRowsReachEveryPartOfTheTableAndComeBack() {
    // not every seed leaves a dictionary unused
    SimCluster cluster = SimCluster.of(new Simulation(3), 5).slowPercent(10).fixedShares().formed();
    List<Kind> ofStrings = List.of(Kind.GET, Kind.SET_EX);
    List<Kind> ofHashes = List.of(Kind.HGETALL, Kind.HSET);
    Workload.start(
        cluster,
        List.of(
            new Workload(ofStrings, SimClient.keys("k", 20), THINKING),
            new Workload(ofHashes, SimClient.keys("hash", 5), THINKING)),
        WORK);
    cluster.simulation.runFor(WORK.plusSeconds(1));

    for (Family family : List.of(Family.ROWS, Family.PAGES, Family.EXPIRY)) {
      assertThat(cluster.members).as("%s", family).anyMatch(member -> member.disk.has(family));
    }
    assertThat(cluster.members).anyMatch(member -> member.disk.hasCollectedBodies());
    assertThat(cluster.members).anyMatch(member -> member.disk.hasCollectedDictionaries());
    assertThat(cluster.members).anyMatch(member -> member.diskReads() > 10);
    assertThat(cluster.history.operations()).isNotEmpty().allMatch(Operation::isDone);
    cluster.history.checkNoReaderGoesBack();
    cluster.history.checkReplicasAreEqual(cluster);
    cluster.history.checkCollectionsAreWhatWasWritten(cluster);
  }
}
