package dev.rondo.cluster.ringchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.version.VectorClock;
import java.util.BitSet;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

/** Holds the bytes of the file MERGE. */
final class FormerSlotsTest {
  @Test
  void bytesStayTheSame() {
    FormerSlots slots = new FormerSlots(BitSet.valueOf(new long[] {0x0201}), true);

    assertThat(HexFormat.of().formatHex(slots.encode())).isEqualTo("01010102");
    assertThat(FormerSlots.decode(HexFormat.of().parseHex("01010102"))).isEqualTo(slots);
    assertThat(FormerSlots.decode(HexFormat.of().parseHex("0100"))).isEqualTo(FormerSlots.NONE);
  }

  @Test
  void nodeWithoutARingKeepsBackRowsThatAClusterWrote() {
    assertThat(FormerSlots.ofSingleNode().contains(row(1_000_000))).isTrue();
    assertThat(FormerSlots.ofSingleNode().contains(row(1_700_000_000_000L << 16))).isFalse();
  }

  private static ScanChunk.Row row(long event) {
    VectorClock clock = VectorClock.EMPTY.advance(1, event);
    return new ScanChunk.Row(
        new Key(0, new byte[1]),
        new Entry(DataType.STRING, clock, Entry.NO_EXPIRY, 0, Elements.NONE));
  }

  @Test
  void unknownVersionIsRefused() {
    assertThatIllegalArgumentException().isThrownBy(() -> FormerSlots.decode(new byte[] {2, 0}));
  }
}
