package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.share.ShareSettings;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Rule 12 of {@code cluster/WRITES.md}: when the first read after a lease has moved needs a
 * write-back.
 */
final class CleanSlotSimulationTest {
  private static final Duration A_WHILE = Duration.ofSeconds(5);

  /** A key with a value, its first leaseholder, and another replica. */
  private static final class Scene {
    final SimCluster cluster;
    final SimMember first;
    final SimMember other;
    final String name;
    final Key key;

    Scene(Simulation simulation) {
      cluster = SimCluster.of(simulation, 3).sloppy(false).fixedShares().formed();
      simulation.runFor(Duration.ofSeconds(1));
      first = cluster.member(0);
      other = cluster.member(1);
      name = cluster.keyOf(first, "k");
      key = new Key(0, SimCommand.bytes(name));
      assertThat(cluster.ask(first, Level.Named.ALL, List.of("SET " + name + " 1")).text())
          .isEqualTo("OK");
    }

    boolean readWritesBack() {
      cluster.simulation.runFor(A_WHILE);
      Entry before = other.applied(key);
      assertThat(cluster.ask(other, "GET " + name).text()).isEqualTo("1");
      cluster.simulation.runFor(Duration.ofMillis(100));
      return !SimCluster.same(before, other.applied(key));
    }
  }

  @Test
  void gracefulRestartCausesNoWriteBack() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          Scene scene = new Scene(simulation);
          scene.first.shutDown();
          assertThat(scene.readWritesBack()).isFalse();
          scene.first.start();
          assertThat(scene.readWritesBack()).isFalse();
        });
  }

  @Test
  void writeBacksEndWhenACrashedNodeReturns() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          Scene scene = new Scene(simulation);
          scene.first.crash();
          assertThat(scene.readWritesBack()).isTrue();
          scene.first.start();
          assertThat(scene.readWritesBack()).isFalse();
        });
  }

  @Test
  void failedWriteOnOneReplicaKeepsItsSlotUnclean() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          Scene scene = new Scene(simulation);
          SimCluster cluster = scene.cluster;
          cluster.network.isolate(List.of(scene.first.machine));
          scene
              .first
              .connect(Witness.NONE, Level.Named.QUORUM)
              .send(List.of("SET " + scene.name + " 2"), answer -> {});
          simulation.runFor(Duration.ofMillis(50));
          scene.first.crash(); // before the write leaves a hint
          simulation.runFor(Duration.ofSeconds(12));
          cluster.network.heal();
          cluster.shares = new ShareSettings(600_000, 0);
          scene.first.start();

          assertThat(scene.readWritesBack()).isTrue();
          cluster.repair();
          assertThat(cluster.ask(scene.other, "GET " + scene.name).text()).isEqualTo("1");
        });
  }
}
