package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Five nodes, three replicas. The leaseholder loses its majority while leased writes are in flight.
 * These writes survive on fallback nodes.
 */
final class WeakRewriteSimulationTest {
  private static final int SLOT = new Key(0, SimCommand.bytes("{k}")).slot();

  @Test
  void writesThatAFallbackNodeTookSurviveThoseOfTheNextLeaseholder() {
    Seeds.run(Seeds.count(3), WeakRewriteSimulationTest::play);
  }

  private static void play(Simulation simulation) {
    SimCluster cluster = SimCluster.of(simulation, 5).seeds(3).sloppy(true).fixedShares().formed();
    ClusterState ring = cluster.member(0).node().state();
    List<NodeId> replicas = ring.replicas(SLOT);
    SimMember leaseholder = memberOf(cluster, replicas.get(0));
    SimMember next = memberOf(cluster, replicas.get(1));
    SimMember fallback =
        cluster.members.stream()
            .filter(any -> !replicas.contains(any.id()))
            .findFirst()
            .orElseThrow();
    simulation.runUntil(
        "it holds the lease",
        Duration.ofSeconds(20),
        () -> leaseholder.node().leases().isUpToDate(SLOT));
    for (String line : List.of("SET {k}s old", "HSET {k}h old 0", "RPUSH {k}l old")) {
      assertThat(cluster.ask(leaseholder, line).text()).isIn("OK", "1");
    }
    simulation.runFor(Duration.ofMillis(100));

    cluster.network.isolate(List.of(leaseholder.machine, fallback.machine));
    List<String> replies = new ArrayList<>();
    for (String line : List.of("SET {k}s cut", "HSET {k}h cut 1", "RPUSH {k}l cut")) {
      leaseholder
          .connect(Witness.NONE, Level.Named.QUORUM)
          .send(List.of(line), answer -> replies.add(answer.text()));
    }
    simulation.runUntil("they end", Duration.ofSeconds(3), () -> replies.size() == 3);
    assertThat(replies).containsExactlyInAnyOrder("OK", "1", "2");

    // Higher ballots, which replace whatever the former leaseholder has only as a leased write.
    assertThat(cluster.ask(next, "EXPIRE {k}s 1000").text()).isEqualTo("1");
    assertThat(cluster.ask(next, "HSET {k}h next 2").text()).isEqualTo("1");
    assertThat(cluster.ask(next, "RPUSH {k}l next").text()).isEqualTo("2");

    cluster.network.heal();
    cluster.awaitService(Duration.ofSeconds(30));
    cluster.awaitHintsDelivered(Duration.ofSeconds(30));
    for (SimMember reader : List.of(leaseholder, next)) {
      assertThat(cluster.ask(reader, "GET {k}s").text()).isEqualTo("cut");
      assertThat(cluster.ask(reader, "HMGET {k}h old cut next").text()).isEqualTo("0, 1, 2");
      assertThat(cluster.ask(reader, "LRANGE {k}l 0 -1").text().split(", ", -1))
          .containsExactlyInAnyOrder("old", "cut", "next");
    }
  }

  private static SimMember memberOf(SimCluster cluster, NodeId id) {
    return cluster.member((int) id.actor() - 1);
  }
}
