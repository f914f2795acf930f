package dev.rondo.server.command.scan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.rondo.storage.key.Slots;
import java.util.BitSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class KeyCountTest {
  @ParameterizedTest
  @ValueSource(longs = {0, 1, 20_001, 1_234_567_891_011L})
  void theEstimatesOfAllMastersAddUpToTheTotal(long total) {
    BitSet quarter = new BitSet();
    quarter.set(100, 100 + Slots.COUNT / 8);
    quarter.set(9000, 9000 + Slots.COUNT / 8);
    BitSet rest = new BitSet();
    rest.set(0, Slots.COUNT);
    rest.andNot(quarter);

    assertThat(KeyCount.estimate(total, quarter)).isCloseTo(total / 4, within(2L));
    assertThat(KeyCount.estimate(total, quarter) + KeyCount.estimate(total, rest)).isEqualTo(total);
  }
}
