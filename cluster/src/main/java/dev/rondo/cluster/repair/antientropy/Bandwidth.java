package dev.rondo.cluster.repair.antientropy;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.network.peer.MessageCost;
import dev.rondo.storage.background.JobAccount;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Limits the bandwidth of repair or of a plan with a token bucket: traffic is subtracted
 * afterwards, and new requests wait until the balance is positive. That is the operator's ceiling;
 * below it, they wait for the budget of their job. Thread-safe.
 */
public final class Bandwidth {
  private static final long NANOS_PER_SECOND = 1_000_000_000;
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** The longest wait before the limit is checked again. */
  private static final long RECHECK_MILLIS = 1000;

  /** How often a waiting task is asked whether it has become urgent. */
  private static final long URGENCY_MILLIS = 100;

  private final LongSupplier bytesPerSecond;
  private final double burstSeconds;
  private final LongSupplier nanoClock;
  private final Scheduler scheduler;
  private final JobAccount account;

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
      LongSupplier bytesPerSecond,
      int burstMillis,
      LongSupplier nanoClock,
      Scheduler scheduler,
      JobAccount account) {
    this.account = account;
    this.burstSeconds = burstMillis / 1000.0;
    this.bytesPerSecond = bytesPerSecond;
    this.nanoClock = nanoClock;
    this.scheduler = scheduler;
    this.lastRefillNanos = nanoClock.getAsLong();
  }

  static Bandwidth withoutCeiling(LongSupplier nanoClock, Scheduler scheduler, JobAccount account) {
    return new Bandwidth(() -> Long.MAX_VALUE, 1000, nanoClock, scheduler, account);
  }

  /** Counts a message that was sent or received, with at most one row. */
  public void spend(long moved) {
    spend(moved, 1);
  }

  /** Counts a message with some rows. */
  public void spend(long moved, int rows) {
    account.spend(MessageCost.nanosOf(moved, rows));
    synchronized (this) {
      fill();
      bytes -= moved;
      spentBytes += moved;
    }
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
    long wait = waitMillis();
    if (wait > 0) {
      var _ = scheduler.schedule(Math.min(wait, RECHECK_MILLIS), () -> whenFree(task));
    } else if (account.isDue()) {
      task.run();
    } else {
      account.whenDue(() -> {
        var _ = scheduler.schedule(0, task);
      });
    }
  }

  /** Runs a task when bandwidth is free, or as soon as the task is urgent. */
  void whenFree(Runnable task, BooleanSupplier isUrgent) {
    AtomicBoolean isWaiting = new AtomicBoolean(true);
    Runnable once =
        () -> {
          if (isWaiting.getAndSet(false)) {
            task.run();
          }
        };
    whenFree(once);
    whenUrgent(once, isWaiting, isUrgent);
  }

  private void whenUrgent(Runnable task, AtomicBoolean isWaiting, BooleanSupplier isUrgent) {
    if (!isWaiting.get()) {
      return;
    }
    if (isUrgent.getAsBoolean()) {
      task.run();
    } else {
      var _ = scheduler.schedule(URGENCY_MILLIS, () -> whenUrgent(task, isWaiting, isUrgent));
    }
  }
}
