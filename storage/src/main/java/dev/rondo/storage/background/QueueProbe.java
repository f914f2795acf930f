package dev.rondo.storage.background;

import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Measures with empty tasks, one at a time, how long work waits in a queue. Times have the unit of
 * the clock. For one thread at a time.
 */
public final class QueueProbe {
  private static final long IN_FLIGHT = -1;

  private final Executor queue;
  private final LongSupplier clock;
  private long sent;
  private volatile long waited;

  public QueueProbe(Executor queue, LongSupplier clock) {
    this.queue = queue;
    this.clock = clock;
  }

  /** Returns how long the previous task has waited, and sends the next if it has run. */
  public long next(long now) {
    long previous = waited;
    if (previous == IN_FLIGHT) {
      return now - sent;
    }
    sent = now;
    waited = IN_FLIGHT;
    queue.execute(() -> waited = clock.getAsLong() - now);
    return previous;
  }

  /** Whether a task that was sent before a time has not run yet. */
  boolean isWaitingSince(long time) {
    return waited == IN_FLIGHT && sent - time < 0;
  }
}
