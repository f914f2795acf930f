package dev.rondo.server.tools.client;

import dev.rondo.server.redis.bulk.Sleeper;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Limits bandwidth. */
public interface Pace {
  Pace UNLIMITED = _ -> {};

  /** Counts transferred bytes, and returns when more may be transferred. */
  void sent(long bytes) throws InterruptedIOException;

  /**
   * Limits the average since this call. For one thread.
   *
   * @param bytesPerSecond 0 for no limit
   */
  static Pace of(long bytesPerSecond, LongSupplier nanoClock, Sleeper sleeper) {
    if (bytesPerSecond == 0) {
      return UNLIMITED;
    }
    long startedNanos = nanoClock.getAsLong();
    long[] sent = {0};
    return bytes -> {
      sent[0] += bytes;
      double seconds = (double) sent[0] / bytesPerSecond;
      long dueNanos = startedNanos + (long) (seconds * TimeUnit.SECONDS.toNanos(1));
      sleeper.sleep(Duration.ofNanos(dueNanos - nanoClock.getAsLong()));
    };
  }
}
