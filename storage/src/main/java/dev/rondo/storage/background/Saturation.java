package dev.rondo.storage.background;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Detects that an event loop has no time for optional work. {@link ClientDelay} misses that while
 * few requests are in flight.
 *
 * <p>The optional work itself may be what fills a loop. Omitting it tells the cases apart: clients
 * that are limited by the node keep the loop busy, and otherwise the saturation ends at once. After
 * such a false alarm, the next one is ignored for a growing time. Thread-safe.
 */
public final class Saturation {
  /** The share of its time from which a busy loop is saturated. */
  private static final double BUSY_SHARE = 0.8;

  /** Shares are averaged over about this time, so that a garbage collection does not count. */
  private static final double SMOOTHING_NANOS = 300e6;

  /** A shorter saturation was a false alarm. This is also the first backoff. */
  private static final long SHORT_NANOS = 2_000_000_000L;

  private static final long MAX_BACKOFF_NANOS = 16_000_000_000L;

  private final LongSupplier nanoClock;

  @GuardedBy("this")
  private List<Loop> loops = List.of();

  @GuardedBy("this")
  private boolean isSaturated;

  @GuardedBy("this")
  private long changedNanos;

  @GuardedBy("this")
  private long backoffNanos;

  Saturation(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.changedNanos = nanoClock.getAsLong();
  }

  /**
   * Begins to watch the event loops.
   *
   * @param busyNanos for each event loop, its CPU time with an allowance for its waits for a CPU
   */
  public synchronized void follow(List<? extends LongSupplier> busyNanos) {
    loops = busyNanos.stream().map(Loop::new).toList();
  }

  /** Measures the time since the last call, and returns whether a loop is saturated. */
  public synchronized boolean measure() {
    double busiest = loops.stream().mapToDouble(Loop::measureShare).max().orElse(0);
    long lastedNanos = nanoClock.getAsLong() - changedNanos;
    if (isSaturated ? busiest < BUSY_SHARE : busiest >= BUSY_SHARE && lastedNanos >= backoffNanos) {
      if (isSaturated) {
        long longerNanos = Math.clamp(2 * backoffNanos, SHORT_NANOS, MAX_BACKOFF_NANOS);
        backoffNanos = lastedNanos < SHORT_NANOS ? longerNanos : 0;
      }
      isSaturated = !isSaturated;
      changedNanos += lastedNanos;
    }
    return isSaturated;
  }

  private final class Loop {
    private final LongSupplier busyNanos;
    private long measuredNanos = nanoClock.getAsLong();
    private long busyBeforeNanos;
    private double share;

    Loop(LongSupplier busyNanos) {
      this.busyNanos = busyNanos;
      this.busyBeforeNanos = busyNanos.getAsLong();
    }

    double measureShare() {
      long passedNanos = nanoClock.getAsLong() - measuredNanos;
      long addedNanos = busyNanos.getAsLong() - busyBeforeNanos;
      measuredNanos += passedNanos;
      busyBeforeNanos += addedNanos;
      share = (share * SMOOTHING_NANOS + addedNanos) / (SMOOTHING_NANOS + passedNanos);
      return share;
    }
  }
}
