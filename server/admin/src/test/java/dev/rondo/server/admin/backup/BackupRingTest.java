package dev.rondo.server.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.TokenAllocator;
import dev.rondo.cluster.ring.Topology;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The nodes a, b and c are in the east, and x is in the west. */
final class BackupRingTest {
  private static BackupRing ring(List<String> donors, boolean isUpgraded) {
    return new BackupRing(
        "a",
        0,
        List.of(List.of("a", "b", "c", "x")),
        Map.of("a", "east", "b", "east", "c", "east", "x", "west"),
        donors,
        isUpgraded);
  }

  @ParameterizedTest
  @CsvSource({
    "abx,, true",
    "ax,, false",
    "axqr,, false",
    "abc,, true",
    "ab, east, true",
    "ax, east, false",
    "x, west, true",
    "abcx, north, false"
  })
  void partsNeedAMajorityOfTheRingOrOfTheRegion(
      String parts, @Nullable String region, boolean isComplete) {
    assertThat(ring(List.of(), true).gap(List.of(parts.split("")), region).isEmpty())
        .isEqualTo(isComplete);
  }

  @Test
  void aDonorMustTakePart() {
    assertThat(ring(List.of("d"), true).gap(List.of("a", "b", "x"), null)).isPresent();
  }

  @Test
  void aRegionalBackupWaitsForTheUpgrade() {
    assertThat(ring(List.of(), false).gap(List.of("a", "b"), "east")).isPresent();
  }

  @Test
  void outsideTheRingOnlyADonorsRowsCount() {
    NodeId member = new NodeId(1);
    Topology topology =
        Topology.of(new TokenAllocator(member).create(List.of(new RingNode(member, 1, "", "")), 1));
    assertThat(OwnedSlots.of(new NodeId(2), topology, false).cardinality()).isZero();
    assertThat(OwnedSlots.of(new NodeId(2), topology, true)).isEqualTo(OwnedSlots.all());
  }
}
