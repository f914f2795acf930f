package dev.rondo.server.redis.bulk;

import dev.rondo.server.redis.reply.ServerErrorException;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;

/**
 * Retries transient failures with exponential backoff, until they have lasted too long. For one
 * thread, except for {@link #stallReason}.
 */
public final class RetryPolicy {
  private static final long MIN_BACKOFF_MILLIS = 20;
  private static final long MAX_BACKOFF_MILLIS = 1_000;

  private final long limitMillis;
  private final InstantSource clock;
  private final Sleeper sleeper;
  private volatile String stallReason = "";
  private long failingSinceMillis;
  private long backoffMillis;

  /**
   * @param limitMillis how long to retry without progress; 0 for no retries
   */
  public RetryPolicy(long limitMillis, InstantSource clock, Sleeper sleeper) {
    this.limitMillis = limitMillis;
    this.clock = clock;
    this.sleeper = sleeper;
  }

  /**
   * Returns when it is time for another attempt.
   *
   * @throws IOException the failure, if it is permanent or has lasted too long
   */
  public void afterFailure(IOException failure) throws IOException {
    long nowMillis = clock.millis();
    if (backoffMillis == 0) {
      failingSinceMillis = nowMillis;
    }
    if ((failure instanceof ServerErrorException error && !error.isTransient())
        || nowMillis - failingSinceMillis >= limitMillis
        || Thread.currentThread().isInterrupted()) {
      throw failure;
    }
    stallReason = String.valueOf(failure.getMessage());
    backoffMillis = Math.clamp(2 * backoffMillis, MIN_BACKOFF_MILLIS, MAX_BACKOFF_MILLIS);
    sleeper.sleep(Duration.ofMillis(backoffMillis));
  }

  /** Records progress: the next failure has the whole time limit again. */
  public void succeeded() {
    if (backoffMillis != 0) {
      backoffMillis = 0;
      stallReason = "";
    }
  }

  /** The failure that is being retried; empty if there is none. */
  public String stallReason() {
    return stallReason;
  }
}
