package dev.rondo.server.tools.client;

import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/** Limits bandwidth. */
public interface Pace {
  Pace UNLIMITED = bytes -> {};

  /** Counts transferred bytes, and returns when more may be transferred. */
  void sent(long bytes) throws InterruptedIOException;

  /**
   * Limits the average since this call. For one thread.
   *
   * @param bytesPerSecond 0 for no limit
   */
  static Pace of(long bytesPerSecond, LongSupplier nanoClock) {
    if (bytesPerSecond == 0) {
      return UNLIMITED;
    }
    long startedNanos = nanoClock.getAsLong();
    long[] sent = {0};
    return bytes -> {
      sent[0] += bytes;
      double seconds = (double) sent[0] / bytesPerSecond;
      long dueNanos = startedNanos + (long) (seconds * TimeUnit.SECONDS.toNanos(1));
      for (long left = dueNanos - nanoClock.getAsLong();
          left > 0;
          left = dueNanos - nanoClock.getAsLong()) {
        LockSupport.parkNanos(left);
        if (Thread.currentThread().isInterrupted()) {
          throw new InterruptedIOException("interrupted");
        }
      }
    };
  }
}
