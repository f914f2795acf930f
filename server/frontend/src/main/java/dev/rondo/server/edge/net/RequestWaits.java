package dev.rondo.server.edge.net;

import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * How long the requests of an event loop may wait before they start: {@code max-request-wait}. Used
 * only on that loop.
 */
final class RequestWaits {
  private final LongSupplier maxMillis;
  private final LongSupplier nanoClock;
  private final Executor afterReading;
  private boolean isReading;
  private long pollNanos;

  /**
   * @param maxMillis 0 for no limit
   * @param afterReading runs a task when the event loop has read its sockets
   */
  RequestWaits(LongSupplier maxMillis, LongSupplier nanoClock, Executor afterReading) {
    this.maxMillis = maxMillis;
    this.nanoClock = nanoClock;
    this.afterReading = afterReading;
  }

  boolean areLimited() {
    return maxMillis.getAsLong() > 0;
  }

  long nowNanos() {
    return nanoClock.getAsLong();
  }

  /**
   * The arrival time of the bytes that are being read: the time of the loop's poll. A socket was
   * readable when the loop polled, and has then waited for the requests of the sockets before it.
   */
  long arrivalNanos() {
    if (!isReading) {
      isReading = true;
      pollNanos = nowNanos();
      afterReading.execute(() -> isReading = false);
    }
    return pollNanos;
  }

  boolean isOverdue(long arrivalNanos) {
    long millis = maxMillis.getAsLong();
    return millis > 0 && nowNanos() - arrivalNanos > TimeUnit.MILLISECONDS.toNanos(millis);
  }
}
