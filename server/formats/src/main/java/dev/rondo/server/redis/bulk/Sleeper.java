package dev.rondo.server.redis.bulk;

import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** How a tool pauses between retries or polls. A node uses a scheduler instead. */
@FunctionalInterface
public interface Sleeper {
  Sleeper SYSTEM = Sleeper::park;

  /**
   * Returns after a duration, or at once if that is not positive.
   *
   * @throws InterruptedIOException if the thread is interrupted, which it remains
   */
  void sleep(Duration duration) throws InterruptedIOException;

  /** Parking is exact below a millisecond, which a bandwidth limit needs. */
  private static void park(Duration duration) throws InterruptedIOException {
    long due = System.nanoTime() + duration.toNanos();
    for (long left = duration.toNanos(); left > 0; left = due - System.nanoTime()) {
      LockSupport.parkNanos(left);
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException("interrupted");
      }
    }
  }
}
