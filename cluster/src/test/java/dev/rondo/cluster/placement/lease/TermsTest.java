package dev.rondo.cluster.placement.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.rondo.cluster.network.peer.SlotLeases;
import java.util.BitSet;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TermsTest {
  private static final Terms TWO = Terms.NONE.with(7, slots(2, 5)).with(300, slots(200, 201));
  private static final String BYTES = "07" + "02" + "0203" + "ac02" + "03" + "c80101";

  private static BitSet slots(int first, int end) {
    BitSet slots = new BitSet();
    slots.set(first, end);
    return slots;
  }

  @Test
  void hasFixedBytes() {
    Terms decoded = Terms.decode(HexFormat.of().parseHex(BYTES));

    assertThat(TWO.encode()).asHexString().isEqualToIgnoringCase(BYTES);
    assertThat(Terms.NONE.encode()).isEmpty();
    assertThat(decoded.of(4)).isEqualTo(7);
    assertThat(decoded.of(5)).isEqualTo(SlotLeases.NO_TERM);
    assertThat(decoded.of(200)).isEqualTo(300);
  }

  @Test
  void termEndsWithItsLastSlot() {
    Terms rest = TWO.without(slots(3, 201));

    assertThat(rest.encode()).asHexString().isEqualTo("07020201");
    assertThat(rest.missing(slots(2, 5))).isEqualTo(slots(3, 5));
  }

  /** Cut off twice, without a number, without slots, a slot twice, and a slot that none is. */
  @ParameterizedTest
  @ValueSource(strings = {"07", "070202", "00020203", "0700", "0702020308020401", "070480800101"})
  void refusesBadBytes(String hex) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Terms.decode(HexFormat.of().parseHex(hex)));
  }
}
