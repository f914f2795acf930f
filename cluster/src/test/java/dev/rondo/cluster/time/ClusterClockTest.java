package dev.rondo.cluster.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

final class ClusterClockTest {
  private long nowNanos;
  private long pauseNanos;

  private Instant readAndPause() {
    Instant now = Instant.EPOCH.plusNanos(nowNanos);
    nowNanos += pauseNanos;
    pauseNanos = 0;
    return now;
  }

  @Test
  void pauseBetweenReadingBothClocksIsNoJump() {
    ClusterClock clock = new ClusterClock(this::readAndPause, () -> nowNanos);
    pauseNanos = 100_000_000;
    assertThat(clock.machineOriginNanos()).isZero();
  }
}
