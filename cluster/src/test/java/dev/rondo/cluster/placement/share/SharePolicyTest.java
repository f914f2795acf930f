package dev.rondo.cluster.placement.share;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.membership.gossip.LeaseShare;
import dev.rondo.cluster.membership.gossip.LeaseShare.Phase;
import org.junit.jupiter.api.Test;

final class SharePolicyTest {
  private final SharePolicy policy = new SharePolicy(ShareSettings.DEFAULT);

  private LeaseShare after(int seconds, int ownMillis, int peerMillis) {
    for (int window = 0; window < 2 * seconds; window++) {
      policy.windowEnded(true, new Delay(ownMillis, ownMillis, Delay.Cause.CPU), peerMillis);
    }
    return policy.share();
  }

  @Test
  void idleNodeWarmsUpWithinSeconds() {
    assertThat(after(3, 0, 0)).isEqualTo(new LeaseShare(Phase.WARMING_UP, 7));
    assertThat(after(4, 0, 0)).isEqualTo(LeaseShare.FULL);
  }

  @Test
  void congestedNodeWarmsUpSlowlyEvenIfAllAreOverloaded() {
    assertThat(after(32, 500, 500)).isEqualTo(new LeaseShare(Phase.WARMING_UP, 16));
    assertThat(after(32, 500, 500)).isEqualTo(LeaseShare.FULL);
  }

  @Test
  void warmUpEndsAfterThreeMinutes() {
    assertThat(after(179, 100, 0)).isEqualTo(new LeaseShare(Phase.WARMING_UP, 0));
    assertThat(after(1, 100, 0)).isEqualTo(new LeaseShare(Phase.SLOW, 0));
  }

  @Test
  void commonOverloadMovesNothingAlthoughNodesEnterAndLeaveItApart() {
    policy.fill();
    assertThat(after(1, 300, 0)).isEqualTo(LeaseShare.FULL);
    assertThat(after(60, 300, 100)).isEqualTo(LeaseShare.FULL);
    assertThat(after(9, 300, 0)).isEqualTo(LeaseShare.FULL);
  }

  @Test
  void pauseDoublesWithEachRelapseUntilTheNodeStaysHealthy() {
    policy.fill();
    for (int pause : new int[] {10, 20, 40, 80, 160, 320, 640, 640}) {
      shedsFor(pause);
    }
    after(1280, 0, 0);
    shedsFor(10);
  }

  private void shedsFor(int seconds) {
    assertThat(after(5, 100, 0)).isEqualTo(new LeaseShare(Phase.SLOW, 0));
    assertThat(after(seconds, 0, 0).steps()).isZero();
    assertThat(after(6, 0, 0)).isEqualTo(LeaseShare.FULL);
  }
}
