package dev.rondo.server.tools.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.key.Key;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class BusyKeysTest {
  private final Key large = new Key(0, new byte[] {1});
  private final Key small = new Key(0, new byte[] {2});
  private long nowMillis;
  private final BusyKeys busy = new BusyKeys(() -> Instant.ofEpochMilli(nowMillis));

  @Test
  void changesOfALargeValueWaitInProportionToItsSize() {
    busy.copied(large, 10 * BusyKeys.BYTES_PER_SECOND);
    busy.copied(small, BusyKeys.MIN_BYTES - 1);

    assertThat(busy.admit(List.of(large, small, large))).containsExactly(small);
    nowMillis = 9_999;
    assertThat(busy.takeDue(false)).isEmpty();
    nowMillis = 10_000;
    assertThat(busy.takeDue(false)).containsExactly(large);
    assertThat(busy.admit(List.of(large))).containsExactly(large);
  }

  @Test
  void cutoverReleasesTheKeysThatHaveChanged() {
    busy.copied(large, 1 << 30);
    busy.copied(small, 1 << 20);
    assertThat(busy.admit(List.of(large))).isEmpty();

    assertThat(busy.takeDue(true)).containsExactly(large);
    assertThat(busy.isDeferred(large)).isFalse();
  }
}
