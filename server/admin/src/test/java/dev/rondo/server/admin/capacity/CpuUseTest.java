package dev.rondo.server.admin.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CpuUseTest {
  private final AtomicLong now = new AtomicLong();
  private final AtomicLong used = new AtomicLong(TimeUnit.HOURS.toNanos(1));
  private final CpuUse use = new CpuUse(now::get, used::get);

  private void halfAMinuteWith(long cores) {
    now.addAndGet(TimeUnit.SECONDS.toNanos(30));
    used.addAndGet(TimeUnit.SECONDS.toNanos(30 * cores));
    assertThat(use.sample()).isEqualTo((double) cores);
  }

  @Test
  void everyReaderGetsTheMeanOfTheLastMinute() {
    assertThat(use.cores()).isZero();
    halfAMinuteWith(8);
    halfAMinuteWith(2);
    halfAMinuteWith(1);
    assertThat(List.of(use.cores(), use.cores())).containsOnly(1.5);
  }
}
