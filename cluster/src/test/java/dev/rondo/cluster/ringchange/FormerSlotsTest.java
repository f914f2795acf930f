package dev.rondo.cluster.ringchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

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
  void unknownVersionIsRefused() {
    assertThatIllegalArgumentException().isThrownBy(() -> FormerSlots.decode(new byte[] {2, 0}));
  }
}
