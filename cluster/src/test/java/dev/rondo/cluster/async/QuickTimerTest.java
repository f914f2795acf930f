package dev.rondo.cluster.async;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class QuickTimerTest {
  private final Queue<Runnable> scheduled = new ArrayDeque<>();
  private int runs;
  private int extendingRun;
  private final QuickTimer timer =
      new QuickTimer(
          (_, task) -> {
            scheduled.add(task);
            return () -> {};
          },
          this::run);

  private void run() {
    if (++runs == extendingRun) {
      timer.keepRunning();
    }
  }

  private void runUntilStopped() {
    while (!scheduled.isEmpty()) {
      assertThat(scheduled).hasSize(1);
      scheduled.remove().run();
    }
  }

  @Test
  void stopsSomeRunsAfterTheLastCall() {
    assertThat(scheduled).isEmpty();
    extendingRun = 3;
    timer.keepRunning();
    timer.keepRunning();
    runUntilStopped();

    assertThat(runs).isEqualTo(3 + QuickTimer.RUNS);
  }

  @Test
  void startsAgainFromItsLastRun() {
    extendingRun = QuickTimer.RUNS;
    timer.keepRunning();
    runUntilStopped();

    assertThat(runs).isEqualTo(2 * QuickTimer.RUNS);
  }
}
