package dev.rondo.cluster.network.netty;

import java.util.random.RandomGenerator;

/**
 * Determines the pause before the next attempt to connect. It doubles with each failure up to a
 * limit, and is random in the upper half of that, so that many nodes do not connect at once.
 */
final class Backoff {
  private final long minMillis;
  private final long maxMillis;
  private final RandomGenerator random;
  private long ceilingMillis;

  Backoff(long minMillis, long maxMillis, RandomGenerator random) {
    if (minMillis < 1 || maxMillis < minMillis) {
      throw new IllegalArgumentException("backoff of " + minMillis + " to " + maxMillis + " ms");
    }
    this.minMillis = minMillis;
    this.maxMillis = maxMillis;
    this.random = random;
    this.ceilingMillis = minMillis;
  }

  /** The pause after one more failure, in milliseconds. */
  long nextMillis() {
    long ceiling = ceilingMillis;
    ceilingMillis = Math.min(maxMillis, ceiling * 2);
    return ceiling - random.nextLong(ceiling / 2 + 1);
  }

  /** Resets the pause after a success. */
  void reset() {
    ceilingMillis = minMillis;
  }
}
