package dev.rondo.storage.writebehind;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.storage.engine.TestStore;
import dev.rondo.storage.key.Key;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class GrowthThrottleTest {
  private static final Key QUEUE = TestStore.key("queue");
  private static final long PUSH_BYTES = 500_000;

  private long nowMillis = TestStore.START_MILLIS;
  private long roomBytes = 200_000_000;
  private final GrowthThrottle throttle =
      new GrowthThrottle(() -> Instant.ofEpochMilli(nowMillis), () -> roomBytes);

  /** A producer that could push 50 MB per second; returns the sum of its pauses. */
  private long produce(long millis) {
    long paused = 0;
    for (long end = nowMillis + millis; nowMillis < end; nowMillis += 10) {
      long pause = throttle.pauseMillis(QUEUE);
      paused += pause;
      nowMillis += pause;
      roomBytes -= PUSH_BYTES;
      throttle.grown(QUEUE, PUSH_BYTES);
    }
    return paused;
  }

  @Test
  void quickDiskCausesNoPause() {
    throttle.begin();
    assertThat(produce(1000)).isZero();
  }

  @Test
  void memoryLastsWhileTheDiskIsSlow() {
    throttle.begin();
    produce(30_000);
    assertThat(roomBytes).isPositive();
    assertThat(throttle.pauseMillis(QUEUE)).isBetween(1L, GrowthThrottle.MAX_PAUSE_MILLIS);

    throttle.end();
    assertThat(throttle.pauseMillis(QUEUE)).isZero();
  }

  @Test
  void otherWritersDoNotPause() {
    Key cart = TestStore.key("cart");
    throttle.begin();
    produce(5000);
    throttle.grown(cart, 4000);
    assertThat(throttle.pauseMillis(cart)).isZero();
    assertThat(throttle.pauseMillis(TestStore.key("session"))).isZero();
  }

  @Test
  void pauseIsBoundedWhenTheClockJumpsBack() {
    throttle.begin();
    produce(5000);
    nowMillis -= 3_600_000;
    assertThat(throttle.pauseMillis(QUEUE)).isEqualTo(GrowthThrottle.MAX_PAUSE_MILLIS);
  }
}
