package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.network.transport.MessageCodec;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.cluster.upgrade.ClusterVersion;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * When the cluster version rises. The older nodes have today's code, and report an older version.
 * The cluster version rises only when all nodes are upgraded.
 */
final class UpgradeSimulationTest {
  private static final Duration LIMIT = Duration.ofSeconds(40);
  private static final Duration A_WHILE = Duration.ofSeconds(3);

  /** A node of the previous release closes the connection if a message has a higher type. */
  private static final byte LAST_TYPE_OF_PREVIOUS = 105;

  private static SimCluster founded(Simulation simulation, int olderNodes) {
    SimCluster cluster = SimCluster.of(simulation, 3).seeds(3).fixedShares().build();
    cluster.members.stream()
        .skip(3L - olderNodes)
        .forEach(member -> member.protocolVersion = ClusterVersion.PREVIOUS);
    cluster.members.forEach(SimMember::start);
    cluster.awaitService(LIMIT);
    return cluster;
  }

  private static int version(SimMember member) {
    return member.node().ring().identity().version();
  }

  @Test
  void versionRisesOnceWhenAllNodesAreUpgradedAndUp() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          SimCluster cluster = founded(simulation, 1);
          SimMember first = cluster.member(0);
          simulation.runFor(A_WHILE);
          long epoch = first.node().state().epoch();

          cluster.member(1).crash();
          cluster.member(2).crash();
          cluster.member(2).protocolVersion = ClusterVersion.CURRENT;
          cluster.member(2).start();
          simulation.runFor(A_WHILE.multipliedBy(3));
          assertThat(version(first)).isEqualTo(ClusterVersion.PREVIOUS);

          cluster.member(1).start();
          simulation.runUntil(
              "the version rises", LIMIT, () -> version(first) == ClusterVersion.CURRENT);
          for (SimMember member : cluster.members) {
            assertThat(cluster.ask(member, "SET a 1").text()).isEqualTo("OK");
          }
          cluster.awaitService(LIMIT);
          simulation.runFor(A_WHILE);
          assertThat(first.node().state().epoch()).isEqualTo(epoch + 1);
          assertThat(cluster.members).allMatch(member -> version(member) == version(first));
        });
  }

  @Test
  void newClusterHasTheNewVersionAndAdmitsOnlyUpgradedNodes() {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          SimCluster cluster = founded(simulation, 0);
          SimMember first = cluster.member(0);
          assertThat(version(first)).isEqualTo(ClusterVersion.CURRENT);
          assertThat(first.node().state().epoch()).isOne();

          SimMember late = cluster.add();
          late.protocolVersion = ClusterVersion.PREVIOUS;
          late.start();
          simulation.runFor(A_WHILE);
          assertThat(first.node().members().member(late.id())).isNull();

          late.crash();
          late.disk.wipe();
          late.protocolVersion = ClusterVersion.CURRENT;
          late.start();
          cluster.awaitService(LIMIT);
          assertThat(cluster.members).allMatch(member -> version(member) == ClusterVersion.CURRENT);
        });
  }

  @Test
  void noLocalRequestFailsWhenTheUpgradeOfTwoRegionsEnds() {
    Seeds.run(
        Seeds.count(1, 6),
        simulation -> {
          SimCluster cluster =
              SimCluster.of(simulation, 6)
                  .seeds(6)
                  .centres(List.of("east", "west"))
                  .fixedShares()
                  .build();
          SimMember last = cluster.in("west").get(0);
          last.protocolVersion = ClusterVersion.PREVIOUS;
          cluster.network.addTap((_, to, _, message) -> {
            if (to.equals(last.machine.address())
                && last.protocolVersion == ClusterVersion.PREVIOUS) {
              assertThat(MessageCodec.frame(message).head()[1])
                  .as("the type of %s", message)
                  .isLessThanOrEqualTo(LAST_TYPE_OF_PREVIOUS);
            }
          });
          cluster.members.forEach(SimMember::start);
          cluster.awaitService(LIMIT);
          simulation.runFor(A_WHILE);
          SimMember restarted = cluster.in("west").get(1);
          restarted.crash();
          restarted.start();
          cluster.awaitService(LIMIT);
          simulation.runUntil(
              "all have compared",
              LIMIT,
              () -> cluster.members.stream().allMatch(SharedKeys::hasCaughtUp));
          last.crash();
          last.protocolVersion = ClusterVersion.CURRENT;
          last.start();

          List<SimMember> east = cluster.in("east");
          long endNanos = simulation.nowNanos() + A_WHILE.multipliedBy(2).toNanos();
          for (int i = 0; simulation.nowNanos() < endNanos; i++) {
            String key = "k" + i % 20;
            assertThat(
                    cluster
                        .ask(east.get(i % 3), Level.Named.LOCAL_QUORUM, List.of("INCR " + key))
                        .text())
                .isEqualTo("" + (i / 20 + 1));
          }
          assertThat(east).allMatch(member -> member.node().state().hasRegions());
        });
  }
}
