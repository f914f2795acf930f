package dev.rondo.server.edge.net;

import java.util.function.LongSupplier;

/**
 * Decides whether an event loop polls its sockets at an interval instead of waking for each packet,
 * as a network card coalesces interrupts. Most of a cluster's CPU time goes to wake-ups and to
 * messages with a single command, and an interval lets several commands share them. Each hop of a
 * request then takes up to one interval longer.
 *
 * <p>That pays off only while many requests arrive, at a rate that does not depend on the latency
 * of the replies. Clients that wait for each reply would lose throughput. So a <i>cycle</i> begins
 * with a window without an interval, and ends early if the throughput falls below that window's.
 *
 * <p>One for each event loop, used only there.
 */
final class Coalescing {
  static final long WINDOW_NANOS = 100_000_000;
  static final long CYCLE_NANOS = 3_000_000_000L;

  /**
   * After a cycle has ended early, the next one waits. Each further such cycle doubles the wait.
   */
  static final long FIRST_BACKOFF_NANOS = 500_000_000;

  static final long MAX_BACKOFF_NANOS = 32_000_000_000L;

  /** With fewer requests in an interval, the saving is not worth the latency. */
  private static final double MIN_REQUESTS_PER_INTERVAL = 2.5;

  /**
   * A cycle ends early if its throughput falls below this fraction of its first window's. Random
   * variation rarely causes such a drop.
   */
  private static final double MIN_THROUGHPUT = 0.85;

  private final LongSupplier configuredNanos;

  private long intervalNanos;
  private long windowEndNanos;
  private long nextCycleNanos;
  private long backoffNanos = FIRST_BACKOFF_NANOS;

  /** Requests per nanosecond in the window that began the cycle. */
  private double freeThroughput;

  // Since the last window without an interval ended.
  private long countedSinceNanos;
  private long requests;

  /**
   * @param configuredNanos the interval; 0 for none
   */
  Coalescing(LongSupplier configuredNanos, long nowNanos) {
    this.configuredNanos = configuredNanos;
    this.windowEndNanos = nowNanos + WINDOW_NANOS;
    this.nextCycleNanos = nowNanos;
    this.countedSinceNanos = nowNanos;
  }

  /** Counts a client's request that has started. */
  void count() {
    requests++;
  }

  boolean isActive() {
    return intervalNanos > 0;
  }

  /** The shortest time between two polls; 0 for none. To be called in each iteration. */
  long intervalNanos(long nowNanos) {
    if (nowNanos - windowEndNanos >= 0) {
      windowEndNanos = nowNanos + WINDOW_NANOS;
      endWindow(nowNanos);
    }
    return intervalNanos;
  }

  private void endWindow(long nowNanos) {
    long elapsedNanos = nowNanos - countedSinceNanos;
    double throughput = (double) requests / elapsedNanos;
    if (!isActive()) {
      long configured = configuredNanos.getAsLong();
      boolean begins =
          nowNanos - nextCycleNanos >= 0 && throughput * configured >= MIN_REQUESTS_PER_INTERVAL;
      intervalNanos = begins ? configured : 0;
      freeThroughput = throughput;
    } else if (throughput < MIN_THROUGHPUT * freeThroughput) {
      intervalNanos = 0;
      nextCycleNanos = nowNanos + backoffNanos;
      backoffNanos = Math.min(2 * backoffNanos, MAX_BACKOFF_NANOS);
    } else if (elapsedNanos >= CYCLE_NANOS) {
      intervalNanos = 0;
      backoffNanos = FIRST_BACKOFF_NANOS;
    } else {
      return;
    }
    countedSinceNanos = nowNanos;
    requests = 0;
  }
}
