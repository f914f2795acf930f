package dev.rondo.server.command.cluster;

import static dev.rondo.server.command.cluster.ClusterFixture.THREE;
import static dev.rondo.server.command.cluster.ClusterFixture.TWO;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.membership.gossip.MembershipView.Status;
import org.junit.jupiter.api.Test;

/** The node that reports is in the east, and node 4 waits to join. */
final class ClusterReportTest {
  private static final NodeId WAITING = new NodeId(4);

  private final ClusterFixture cluster =
      new ClusterFixture()
          .set(1, "east", MemberState.UP, Status.LIVE)
          .set(2, "west", MemberState.UP, Status.DOWN)
          .set(3, "west", MemberState.UP, Status.DOWN)
          .set(4, "east", MemberState.JOINING, Status.LIVE);

  @Test
  void noNodeBehindAPartitionMayBeReplaced() {
    assertThat(cluster.report().mayReplace(WAITING)).isEmpty();
    cluster.set(4, "west", MemberState.JOINING, Status.LIVE);
    assertThat(cluster.report().mayReplace(WAITING)).isEmpty();
  }

  @Test
  void nodeOfTheOwnRegionMayBeReplacedDuringAPartition() {
    cluster.set(3, "east", MemberState.UP, Status.DOWN);
    assertThat(cluster.report().mayReplace(WAITING)).contains(THREE);
  }

  @Test
  void nodeOfAReachableRegionMayBeReplacedOnlyThere() {
    cluster.set(3, "west", MemberState.UP, Status.LIVE);
    assertThat(cluster.report().mayReplace(WAITING)).isEmpty();
    cluster.set(4, "west", MemberState.JOINING, Status.LIVE);
    assertThat(cluster.report().mayReplace(WAITING)).contains(TWO);
  }

  @Test
  void ringNamesTheRegionOfANodeThatGossipDoesNotKnow() {
    cluster.unheardOf(2).unheardOf(3);
    assertThat(cluster.report().mayReplace(WAITING)).isEmpty();
    cluster.set(3, "east", MemberState.UP, Status.DOWN).unheardOf(3);
    assertThat(cluster.report().mayReplace(WAITING)).contains(THREE);
  }
}
