package dev.rondo.cluster.async;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;

/** The monotonic clock of a node, and the tasks that wait for a time on it. Thread-safe. */
public final class Timers {
  private static final long NANOS_PER_MILLI = 1_000_000;

  private record Delayed(long dueNanos, Runnable task) {}

  private final LongSupplier nanoClock;
  private final Runnable needsTicks;
  private final Queue<Delayed> delayed = new ConcurrentLinkedQueue<>();

  /**
   * @param needsTicks runs while a task waits for a {@link #tick}
   */
  public Timers(LongSupplier nanoClock, Runnable needsTicks) {
    this.nanoClock = nanoClock;
    this.needsTicks = needsTicks;
  }

  /** The present time, with any origin. */
  public long nowNanos() {
    return nanoClock.getAsLong();
  }

  /** The current monotonic time in milliseconds, with the origin of {@link #nowNanos}. */
  public long monotonicMillis() {
    return nowNanos() / NANOS_PER_MILLI;
  }

  /** Returns the value that {@link #nowNanos} will have in {@code millis} milliseconds. */
  public long deadlineIn(long millis) {
    return nowNanos() + millis * NANOS_PER_MILLI;
  }

  /**
   * Runs a task after some time, rounded to the next {@link #tick}, on its thread. Only for tasks
   * of recent requests, because each tick visits all of them.
   */
  public void later(long delayMillis, Runnable task) {
    at(deadlineIn(delayMillis), task);
  }

  /** Runs a task at a value of {@link #nowNanos}, under the rules of {@link #later}. */
  public void at(long dueNanos, Runnable task) {
    delayed.add(new Delayed(dueNanos, task));
    needsTicks.run();
  }

  /** Runs the tasks that are due. To be called regularly, by one thread. */
  public void tick() {
    if (delayed.isEmpty()) {
      return;
    }
    long now = nowNanos();
    for (int i = delayed.size(); i > 0; i--) {
      Delayed next = delayed.poll();
      if (next == null) {
        return;
      }
      if (now - next.dueNanos() >= 0) {
        next.task().run();
      } else {
        delayed.add(next);
        needsTicks.run();
      }
    }
  }
}
