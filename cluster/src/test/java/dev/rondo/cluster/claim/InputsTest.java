package dev.rondo.cluster.claim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.coordinator.TestPeers;
import dev.rondo.storage.entry.Entry;
import org.junit.jupiter.api.Test;

/** Which second reading of a key lets a claimed command go on. */
final class InputsTest {
  private static final long BEGAN = 10;

  private static Entry tombstoneAt(long time) {
    return TestPeers.written(1, time, "v").asTombstone();
  }

  @Test
  void valueThatCameAndWentIsAChange() {
    assertThat(Inputs.isUnchanged(null, tombstoneAt(11), BEGAN)).isFalse();
    assertThat(Inputs.isUnchanged(tombstoneAt(5), tombstoneAt(11), BEGAN)).isFalse();
  }

  @Test
  void tombstoneThatSomeReplicasHavePurgedIsNoChange() {
    assertThat(Inputs.isUnchanged(null, tombstoneAt(5), BEGAN)).isTrue();
    assertThat(Inputs.isUnchanged(tombstoneAt(5), null, BEGAN)).isTrue();
  }
}
