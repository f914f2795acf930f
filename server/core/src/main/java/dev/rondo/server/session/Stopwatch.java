package dev.rondo.server.session;

import java.util.function.LongSupplier;

/**
 * Times the commands of a client, in nanoseconds. In a <i>series</i>, in which they run one right
 * after another, the end of each is the start of the next: reading the clock costs 2% of a short
 * command. Another thread may get a recent reading instead of a new one.
 */
public final class Stopwatch {
  private boolean isInSeries;
  private boolean hasEnd;
  private long endNanos;

  Stopwatch() {}

  /** Begins or ends a series. */
  public void series(boolean begins) {
    isInSeries = begins;
    hasEnd = false;
  }

  /** The time at which a command starts. */
  public long start(LongSupplier clock) {
    boolean follows = isInSeries && hasEnd;
    hasEnd = false;
    return follows ? endNanos : clock.getAsLong();
  }

  /** The time at which a command ends. */
  public long end(LongSupplier clock) {
    long now = clock.getAsLong();
    endNanos = now;
    hasEnd = true;
    return now;
  }
}
