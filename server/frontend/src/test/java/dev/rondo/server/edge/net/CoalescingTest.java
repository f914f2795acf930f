package dev.rondo.server.edge.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.function.LongToDoubleFunction;
import org.junit.jupiter.api.Test;

/** For which loads an event loop polls at an interval, on a simulated clock. */
final class CoalescingTest {
  private static final long INTERVAL_NANOS = 1_000_000;
  private static final long STEP_NANOS = 50_000;
  private static final long SECOND_NANOS = 1_000_000_000;

  private final Random random = new Random(1);
  private long configuredNanos = INTERVAL_NANOS;
  private long nowNanos = -5 * SECOND_NANOS;
  private final Coalescing coalescing = new Coalescing(() -> configuredNanos, nowNanos);

  /**
   * Returns the part of the time with an interval.
   *
   * @param load the mean number of requests per second at an interval, at most 20,000
   */
  private double run(int seconds, LongToDoubleFunction load) {
    long steps = seconds * SECOND_NANOS / STEP_NANOS;
    long coalesced = 0;
    for (long step = 0; step < steps; step++) {
      nowNanos += STEP_NANOS;
      long intervalNanos = coalescing.intervalNanos(nowNanos);
      coalesced += intervalNanos > 0 ? 1 : 0;
      if (random.nextDouble() < load.applyAsDouble(intervalNanos) * STEP_NANOS / SECOND_NANOS) {
        coalescing.count();
      }
    }
    return (double) coalesced / steps;
  }

  private static double waitingClients(long intervalNanos) {
    return intervalNanos == 0 ? 15_000 : 4_000;
  }

  @Test
  void lightLoadIsServedAtOnce() {
    assertThat(run(60, _ -> 1_500)).isZero();
  }

  @Test
  void manyIndependentRequestsAreCoalesced() {
    assertThat(run(60, _ -> 4_000)).isGreaterThan(0.9);
  }

  @Test
  void clientsThatWaitForEachReplyKeepTheirThroughput() {
    assertThat(run(120, CoalescingTest::waitingClients)).isBetween(0.001, 0.01);
  }

  @Test
  void waitingClientsThatJoinAreNoticedWithinACycle() {
    run(10, _ -> 4_000);
    run(4, CoalescingTest::waitingClients);

    assertThat(run(10, CoalescingTest::waitingClients)).isLessThan(0.05);
  }

  @Test
  void coalescingReturnsWhenTheWaitingClientsHaveLeft() {
    run(120, CoalescingTest::waitingClients);
    run((int) (Coalescing.MAX_BACKOFF_NANOS / SECOND_NANOS), _ -> 10_000);

    assertThat(run(10, _ -> 10_000)).isGreaterThan(0.9);
  }

  @Test
  void settingOfZeroEndsItWithinACycle() {
    run(10, _ -> 10_000);
    configuredNanos = 0;
    run(4, _ -> 10_000);

    assertThat(run(10, _ -> 10_000)).isZero();
  }
}
