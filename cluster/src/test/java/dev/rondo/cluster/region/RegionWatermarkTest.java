package dev.rondo.cluster.region;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RegionWatermarkTest {
  private static final NodeId A = new NodeId(1);
  private static final NodeId B = new NodeId(2);
  private static final long STREAM = 7;

  private final RegionWatermark watermark = new RegionWatermark();

  @BeforeEach
  void beginsWithAComparison() {
    watermark.follow(List.of(A, B));
    report(1000, A, B);
    assertThat(watermark.upToMillis()).isEqualTo(RegionWatermark.UNKNOWN);
    watermark.compared(watermark.due(1000));
  }

  private void report(long millis, NodeId... members) {
    for (NodeId member : members) {
      watermark.reported(member, STREAM, 0, millis);
    }
  }

  @Test
  void followsTheOldestBacklog() {
    watermark.reported(A, STREAM, 100, 2000);
    watermark.reported(B, STREAM, 400, 2000);

    assertThat(watermark.upToMillis()).isEqualTo(1600);
    assertThat(watermark.due(2000)).isNull();
  }

  @Test
  void standsStillInAPartitionAndNeedsNoComparisonAfterIt() {
    assertThat(watermark.isReachable(60_000)).isFalse();
    report(60_000, A);
    assertThat(watermark.upToMillis()).isEqualTo(1000);
    assertThat(watermark.due(60_000)).isNull();

    report(60_000, B);
    assertThat(watermark.upToMillis()).isEqualTo(60_000);
  }

  @Test
  void newStreamIsAGapThatIsComparedWhenTheBacklogIsShort() {
    report(2000, A);
    watermark.reported(B, STREAM + 1, 9000, 2000);
    assertThat(watermark.due(2000)).isNull();

    watermark.reported(B, STREAM + 1, 0, 2500);
    assertThat(watermark.upToMillis()).isEqualTo(1000);
    watermark.compared(watermark.due(2500));
    assertThat(watermark.upToMillis()).isEqualTo(2500);
  }

  @Test
  void failedMemberCountsUntilAComparisonCoversItsLastWrites() {
    report(3000, A);
    report(5000, A);
    assertThat(watermark.upToMillis()).isEqualTo(1000);

    watermark.compared(watermark.due(5000));
    report(6000, A);
    assertThat(watermark.upToMillis()).isEqualTo(6000);
    assertThat(watermark.due(6000)).isNull();
  }
}
