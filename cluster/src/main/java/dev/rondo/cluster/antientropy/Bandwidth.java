package dev.rondo.cluster.antientropy;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Scheduler;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Limits the bandwidth of repair or of a plan with a token bucket: traffic is subtracted
 * afterwards, and new requests wait until the balance is positive. Thread-safe.
 */
public final class Bandwidth {
  private static final long NANOS_PER_SECOND = 1_000_000_000;
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** The longest wait before the limit is checked again. */
  private static final long RECHECK_MILLIS = 1000;

  private final LongSupplier bytesPerSecond;
  private final double burstSeconds;
  private final LongSupplier nanoClock;
  private final Scheduler scheduler;

  @GuardedBy("this")
  private double bytes;

  @GuardedBy("this")
  private long lastRefillNanos;

  @GuardedBy("this")
  private long spentBytes;

  /**
   * @param burstMillis the bucket holds the allowance of this time at most
   */
  public Bandwidth(
      LongSupplier bytesPerSecond, int burstMillis, LongSupplier nanoClock, Scheduler scheduler) {
    this.burstSeconds = burstMillis / 1000.0;
    this.bytesPerSecond = bytesPerSecond;
    this.nanoClock = nanoClock;
    this.scheduler = scheduler;
    this.lastRefillNanos = nanoClock.getAsLong();
  }

  static Bandwidth unlimited(LongSupplier nanoClock, Scheduler scheduler) {
    return new Bandwidth(() -> Long.MAX_VALUE, 1000, nanoClock, scheduler);
  }

  /** Counts bytes that were sent or received. */
  public synchronized void spend(long moved) {
    fill();
    bytes -= moved;
    spentBytes += moved;
  }

  /** The number of bytes since the start. */
  public synchronized long spentBytes() {
    return spentBytes;
  }

  @GuardedBy("this")
  private void fill() {
    long now = nanoClock.getAsLong();
    long rate = bytesPerSecond.getAsLong();
    double more = (double) (now - lastRefillNanos) * rate / NANOS_PER_SECOND;
    bytes = Math.min(rate * burstSeconds, bytes + more);
    lastRefillNanos = now;
  }

  /** How long to wait before the next request; 0 for not at all. */
  private synchronized long waitMillis() {
    fill();
    long rate = bytesPerSecond.getAsLong();
    if (rate <= 0) {
      return RECHECK_MILLIS;
    }
    return bytes >= 0 ? 0 : 1 + (long) (-bytes * NANOS_PER_SECOND / rate / NANOS_PER_MILLI);
  }

  /** Runs a task, now or when the limit allows it. */
  public void whenFree(Runnable task) {
    whenFree(task, () -> false);
  }

  /** Runs a task when bandwidth is free, or as soon as the task is urgent. */
  void whenFree(Runnable task, BooleanSupplier isUrgent) {
    long wait = waitMillis();
    if (wait == 0 || isUrgent.getAsBoolean()) {
      task.run();
    } else {
      var unused =
          scheduler.schedule(Math.min(wait, RECHECK_MILLIS), () -> whenFree(task, isUrgent));
    }
  }
}
