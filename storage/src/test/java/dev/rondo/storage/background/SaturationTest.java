package dev.rondo.storage.background;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class SaturationTest {
  private static final long TICK_NANOS = 100_000_000;

  private long nanos;
  private long busyNanos;
  private final Saturation saturation = new Saturation(() -> nanos);

  @BeforeEach
  void followAnIdleAndABusyLoop() {
    saturation.follow(List.<LongSupplier>of(() -> 0, () -> busyNanos));
  }

  private boolean isSaturatedAfter(int ticks, double share) {
    boolean isSaturated = false;
    for (int i = 0; i < ticks; i++) {
      nanos += TICK_NANOS;
      busyNanos += (long) (share * TICK_NANOS);
      isSaturated = saturation.measure();
    }
    return isSaturated;
  }

  @Test
  void oneBusyLoopSaturatesTheNode() {
    assertThat(isSaturatedAfter(50, 0.75)).isFalse();
    for (int i = 0; i < 3; i++) {
      assertThat(isSaturatedAfter(10, 0.95)).isTrue();
      assertThat(isSaturatedAfter(50, 0.95)).isTrue();
      assertThat(isSaturatedAfter(5, 0.5)).isFalse();
    }
  }

  @Test
  void aShortBurstIsNoSaturation() {
    assertThat(isSaturatedAfter(50, 0.5)).isFalse();
    assertThat(isSaturatedAfter(2, 1)).isFalse();
  }

  @Test
  void aLoopThatOnlyTheOptionalWorkFillsIsSeldomSaturated() {
    int saturatedTicks = 0;
    boolean isSaturated = false;
    for (int i = 0; i < 1000; i++) {
      isSaturated = isSaturatedAfter(1, isSaturated ? 0.6 : 1);
      saturatedTicks += isSaturated ? 1 : 0;
    }
    assertThat(saturatedTicks).isBetween(1, 40);
    assertThat(isSaturatedAfter(170, 1)).as("the clients' load has risen").isTrue();
  }
}
