package dev.rondo.server.tools.migration;

import dev.rondo.server.redis.client.ServerErrorException;
import java.io.IOException;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Decides whether to try again after a failure, and waits a moment before. Not thread-safe. */
final class RetryPolicy {
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final long limitMillis;
  private final InstantSource clock;
  private long failingSinceMillis = -1;
  private long copiedThen;

  /**
   * @param limitMillis how long to keep retrying
   */
  RetryPolicy(long limitMillis, InstantSource clock) {
    this.limitMillis = limitMillis;
    this.clock = clock;
  }

  /**
   * Returns when it is time for another attempt.
   *
   * @throws IOException the failure, if it is permanent or has lasted too long
   */
  void afterFailure(IOException failure, Counts counts) throws IOException {
    long nowMillis = clock.millis();
    if (failingSinceMillis < 0 || counts.copied() > copiedThen) {
      failingSinceMillis = nowMillis;
      copiedThen = counts.copied();
    }
    boolean stays = failure instanceof ServerErrorException error && !error.isTransient();
    if (stays || nowMillis - failingSinceMillis > limitMillis) {
      throw failure;
    }
    counts.stallReason(String.valueOf(failure.getMessage()));
    LockSupport.parkNanos(RETRY_NANOS);
  }
}
