package dev.rondo.cluster.placement.ringchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.rondo.cluster.NodeId;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.RowVersion;
import java.util.BitSet;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Holds the bytes of the file MERGE. */
final class FormerSlotsTest {
  private static final NodeId SELF = new NodeId(2);
  private static final long HYBRID_TIME = 1_700_000_000_000L << 16;

  @Test
  void bytesStayTheSame() {
    FormerSlots slots = new FormerSlots(BitSet.valueOf(new long[] {0x0201}), true);

    assertThat(HexFormat.of().formatHex(slots.encode())).isEqualTo("01010102");
    assertThat(FormerSlots.decode(HexFormat.of().parseHex("01010102"))).isEqualTo(slots);
    assertThat(FormerSlots.decode(HexFormat.of().parseHex("0100"))).isEqualTo(FormerSlots.NONE);
  }

  @Test
  void nodeWithoutARingKeepsBackRowsThatAClusterWrote() {
    assertThat(isHandedOver(RowVersion.EMPTY.advance(1, 1_000_000))).isTrue();
    assertThat(isHandedOver(RowVersion.EMPTY.advance(1, HYBRID_TIME))).isFalse();
  }

  @Test
  void rowThatWasRenewedBeforeACrashIsHandedOverAgain() {
    assertThat(isHandedOver(RowVersion.EMPTY.advance(SELF.actor(), HYBRID_TIME))).isTrue();
  }

  private static boolean isHandedOver(RowVersion clock) {
    return FormerSlots.ofSingleNode().contains(new Key(0, new byte[1]), clock, SELF);
  }

  @Test
  void unknownVersionIsRefused() {
    assertThatIllegalArgumentException().isThrownBy(() -> FormerSlots.decode(new byte[] {2, 0}));
  }
}
