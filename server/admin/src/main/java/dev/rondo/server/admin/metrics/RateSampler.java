package dev.rondo.server.admin.metrics;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * How fast a total grows, as Redis's instantaneous statistics: the average over the last {@value
 * #SAMPLES} samples. Thread-safe.
 */
final class RateSampler {
  static final int SAMPLES = 16;

  @GuardedBy("this")
  private final double[] rates = new double[SAMPLES];

  @GuardedBy("this")
  private int next;

  @GuardedBy("this")
  private long lastTotal;

  @GuardedBy("this")
  private long lastNanos;

  private volatile double perSecond;

  /**
   * @param nowNanos the clock's reading now; the total is 0
   */
  RateSampler(long nowNanos) {
    this.lastNanos = nowNanos;
  }

  /** Takes a sample; one at the same moment as the last is ignored. */
  synchronized void sample(long total, long nowNanos) {
    long elapsed = nowNanos - lastNanos;
    if (elapsed <= 0) {
      return;
    }
    rates[next] = Math.max(0, total - lastTotal) * (double) TimeUnit.SECONDS.toNanos(1) / elapsed;
    next = (next + 1) % SAMPLES;
    lastTotal = total;
    lastNanos = nowNanos;
    double sum = 0;
    for (double rate : rates) {
      sum += rate;
    }
    perSecond = sum / SAMPLES;
  }

  /** Forgets the samples. */
  synchronized void reset() {
    Arrays.fill(rates, 0);
    perSecond = 0;
  }

  double perSecond() {
    return perSecond;
  }
}
