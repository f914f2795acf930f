package dev.rondo.server.command.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.TokenAllocator;
import dev.rondo.storage.key.Slots;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class RebalancePreviewTest {
  private static final NodeId SELF = new NodeId(1);
  private static final Ring RING =
      new TokenAllocator(SELF)
          .create(
              LongStream.rangeClosed(1, 5)
                  .mapToObj(id -> new RingNode(new NodeId(id), 100, "", ""))
                  .toList(),
              3);

  @Test
  void sameWeightsMoveNothing() {
    RebalancePreview preview = RebalancePreview.of(SELF, RING, Map.of(SELF, 100));
    assertThat(preview.primarySlots()).isZero();
    assertThat(preview.replicaSlots()).isZero();
    assertThat(preview.nodes()).hasSize(5);
    for (RebalancePreview.Share share : preview.nodes()) {
      assertThat(share.heldAfter()).isEqualTo(share.heldBefore());
      assertThat(share.primaryBefore()).isCloseTo(Slots.COUNT / 5, within(1));
    }
  }

  @Test
  void aHeavierNodeGainsWhatTheOthersLose() {
    NodeId heavier = new NodeId(3);
    RebalancePreview preview = RebalancePreview.of(SELF, RING, Map.of(heavier, 200));
    List<RebalancePreview.Share> all = preview.nodes();
    RebalancePreview.Share share =
        all.stream().filter(each -> each.node().equals(heavier)).findAny().orElseThrow();
    assertThat(share.weightBefore()).isEqualTo(100);
    assertThat(share.weightAfter()).isEqualTo(200);
    assertThat(share.primaryAfter()).isCloseTo(Slots.COUNT / 3, within(1));
    assertThat(share.heldAfter() - share.heldBefore()).isEqualTo(share.gained() - share.lost());
    assertThat(share.gained()).isPositive();
    assertThat(all.stream().mapToInt(RebalancePreview.Share::gained).sum())
        .isEqualTo(preview.replicaSlots())
        .isEqualTo(all.stream().mapToInt(RebalancePreview.Share::lost).sum());
    assertThat(all.stream().mapToInt(RebalancePreview.Share::heldAfter).sum())
        .isEqualTo(3 * Slots.COUNT);
  }

  @Test
  void unknownNodeHasNoWeight() {
    assertThatThrownBy(() -> RebalancePreview.of(SELF, RING, Map.of(new NodeId(9), 5)))
        .hasMessage("no such node in the ring: 0000000000000009");
    assertThatThrownBy(() -> RebalancePreview.of(SELF, RING, Map.of(SELF, 0)))
        .hasMessage("weight is not 1 to 1000: 0");
  }
}
