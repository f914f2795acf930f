package dev.rondo.cluster.placement.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.rondo.storage.RandomSeed;
import dev.rondo.storage.key.Slots;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SlotRunsTest {
  @Test
  void bytesAreFixed() {
    BitSet slots = new BitSet();
    slots.set(0, 2);
    slots.set(5);
    slots.set(300, Slots.COUNT);
    assertThat(HexFormat.of().formatHex(SlotRuns.encode(slots))).isEqualTo("00020301a602d47d");
  }

  @Test
  void anySlotsAreReadBack() {
    Random random = new Random(RandomSeed.get(3));
    for (int density = 0; density <= 16; density++) {
      BitSet slots = new BitSet();
      for (int slot = 0; slot < Slots.COUNT; slot++) {
        slots.set(slot, random.nextInt(16) < density);
      }
      assertThat(SlotRuns.decode(SlotRuns.encode(slots))).isEqualTo(slots);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"00", "0000", "00818001", "ffffffffffffffffff0101", "ac"})
  void malformedBytesAreRefused(String bytes) {
    assertThatThrownBy(() -> SlotRuns.decode(HexFormat.of().parseHex(bytes)))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
