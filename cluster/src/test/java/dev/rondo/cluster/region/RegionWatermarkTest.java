package dev.rondo.cluster.region;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.RegionMessages.Evidence;
import dev.rondo.cluster.network.transport.RegionMessages.StreamState;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RegionWatermarkTest {
  private static final NodeId A = new NodeId(1);
  private static final NodeId B = new NodeId(2);
  private static final NodeId C = new NodeId(3);
  private static final List<NodeId> ALL = List.of(A, B, C);
  private static final StreamState DRAINED = new StreamState(7, false, 0);

  private final RegionWatermark watermark = new RegionWatermark();

  @BeforeEach
  void catchUp() {
    watermark.follow(ALL, List.of(ALL), 0);
    report(ALL, 1000);
    watermark.weigh(1000);
    assertThat(watermark.upToMillis()).isEqualTo(RegionWatermark.UNKNOWN);

    watermark.doubtful(1000).forEach(sender -> watermark.compared(sender, ALL, 1000));
    watermark.weigh(1000);
    assertThat(watermark.upToMillis()).isEqualTo(1000);
  }

  private void report(List<NodeId> members, long millis) {
    members.forEach(member -> watermark.reported(member, DRAINED, millis, millis));
  }

  /** Some members answer, and say when they last confirmed a write of a sender. */
  private void testify(List<NodeId> witnesses, NodeId sender, long confirmedMillis, long millis) {
    report(witnesses, millis);
    witnesses.forEach(witness -> watermark.testified(witness, sender, confirmedMillis, millis));
    watermark.weigh(millis);
  }

  @Test
  void followsTheOldestBacklog() {
    report(ALL, 2000);
    watermark.reported(B, new StreamState(7, false, 400), 3000, 3070);
    report(List.of(A, C), 3000);
    watermark.weigh(3100);

    assertThat(watermark.upToMillis()).isEqualTo(2600);
    assertThat(watermark.doubtful(3100)).isEmpty();
  }

  @Test
  void majorityThatConfirmedNothingOfSilentMemberSpeaksForIt() {
    testify(List.of(A, B), C, 900, 5000);

    assertThat(watermark.upToMillis()).isEqualTo(5000);
    assertThat(watermark.missing(List.of(A, B), 5000)).isEmpty();
  }

  @Test
  void minorityDoesNotSpeakForSilentMembers() {
    testify(List.of(A), B, 900, 5000);
    testify(List.of(A), C, 900, 5000);
    watermark.compared(B, List.of(A), 5000);
    watermark.compared(C, List.of(A), 5000);
    watermark.weigh(5000);

    assertThat(watermark.upToMillis()).isEqualTo(1000);
  }

  @Test
  void lastWritesOfSilentMemberNeedComparison() {
    testify(List.of(A, B), C, 1200, 5000);
    assertThat(watermark.upToMillis()).isEqualTo(1000);
    assertThat(watermark.missing(List.of(A, B), 5000)).containsExactly(C);

    watermark.compared(C, List.of(A, B), 5000);
    testify(List.of(A, B), C, 1200, 6000);

    assertThat(watermark.upToMillis()).isEqualTo(6000);
  }

  @Test
  void silentMemberThatGoesOnWritingKeepsTheWatermarkAtTheLastComparison() {
    watermark.compared(C, List.of(A, B), 5000);
    testify(List.of(A, B), C, 8900, 9000);

    assertThat(watermark.upToMillis()).isEqualTo(5000);
  }

  @Test
  void droppedWritesNeedComparisonWithTheirSender() {
    watermark.reported(C, new StreamState(8, true, 0), 2000, 2000);
    watermark.compared(C, List.of(A, B), 2500);
    watermark.reported(C, new StreamState(8, true, 0), 3000, 3000);
    report(List.of(A, B), 3000);
    watermark.weigh(3000);
    assertThat(watermark.doubtful(3000)).containsExactly(C);

    watermark.compared(C, ALL, 2800);
    watermark.weigh(3000);

    assertThat(watermark.upToMillis()).isEqualTo(3000);
    assertThat(watermark.doubtful(3000)).isEmpty();
  }

  @Test
  void adoptsWhatAnotherNodeOfTheRegionHasFoundOut() {
    watermark.reported(C, new StreamState(8, false, 0), 4000, 4000);
    report(List.of(A, B), 4000);

    watermark.adopt(C, new Evidence(0, 1500, 8), 4000);
    watermark.weigh(4000);

    assertThat(watermark.upToMillis()).isEqualTo(4000);
  }

  @Test
  void memberThatHasLeftCountsUntilItsLastWritesAreHere() {
    List<NodeId> rest = List.of(A, B);
    Evidence ofEarlierRing = watermark.evidence(RegionWatermark.FORMER_MEMBERS, 0, 1000);
    watermark.follow(rest, List.of(rest), 2000);
    report(rest, 3000);
    watermark.weigh(3000);
    watermark.adopt(RegionWatermark.FORMER_MEMBERS, ofEarlierRing, 3000);
    assertThat(watermark.upToMillis()).isEqualTo(1000);

    watermark.compared(RegionWatermark.FORMER_MEMBERS, rest, 2500);
    watermark.weigh(3000);

    assertThat(watermark.upToMillis()).isEqualTo(3000);
  }
}
