package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.network.transport.ReadMessages;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * Forwarded reads whose leaseholder is late. A late reply overtakes its hedge, and an expired read
 * never reaches the disk.
 */
final class LateReadSimulationTest {
  /** So long that the store keeps it apart from the cached head of its row. */
  private static final String VALUE = "v".repeat(300);

  private static SimCluster formed(Simulation simulation) {
    SimCluster cluster = SimCluster.of(simulation, 3).fixedShares().formed();
    simulation.runFor(Duration.ofSeconds(1));
    return cluster;
  }

  private static String storedKey(SimCluster cluster, SimMember leaseholder) {
    String name = cluster.keyOf(leaseholder, "k");
    assertThat(
            cluster.ask(leaseholder, Level.Named.ALL, List.of("SET " + name + " " + VALUE)).text())
        .isEqualTo("OK");
    return name;
  }

  @Test
  void lateReplyOfTheLeaseholderOvertakesAHedge() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster = formed(simulation);
          SimMember leaseholder = cluster.member(0);
          String name = storedKey(cluster, leaseholder);
          AtomicInteger hedges = new AtomicInteger();
          cluster.network.drop((_, _, message) ->
              message instanceof ReadMessages.Read && hedges.incrementAndGet() > 0);
          leaseholder.throttle(Duration.ofMillis(200));
          assertThat(cluster.ask(cluster.member(1), "GET " + name).text()).isEqualTo(VALUE);
          assertThat(hedges).hasPositiveValue();
        });
  }

  @Test
  void readThatExpiresInTheDiskQueueIsNotStarted() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster = formed(simulation);
          SimMember leaseholder = cluster.member(0);
          String name = storedKey(cluster, leaseholder);
          leaseholder.unload(new Key(0, SimCommand.bytes(name)));
          long before = leaseholder.diskReads();
          leaseholder.slowDisk(3000);
          assertThat(cluster.ask(cluster.member(1), "GET " + name).text()).isEqualTo(VALUE);
          simulation.runFor(Duration.ofSeconds(4));
          assertThat(leaseholder.diskReads()).isEqualTo(before);

          leaseholder.slowDisk(0);
          simulation.runFor(Duration.ofSeconds(6));
          assertThat(cluster.ask(leaseholder, "GET " + name).text()).isEqualTo(VALUE);
          assertThat(leaseholder.diskReads()).isGreaterThan(before);
        });
  }
}
