package dev.rondo.server.tools.bench;

import dev.rondo.server.redis.reply.RedisValue;
import org.HdrHistogram.Histogram;

/**
 * Adds up the results of a period. Percentiles are rounded up by less than 2%. The server's latency
 * histogram is too coarse for a benchmark: it rounds up by as much as 12.5%.
 */
final class Tally {
  private static final int SIGNIFICANT_DIGITS = 2;

  final long startNanos;
  long endNanos = Long.MAX_VALUE;
  long issued;
  long disconnects;

  private final String name;
  private final Histogram histogram = new Histogram(SIGNIFICANT_DIGITS);
  private long ended;
  private long maxMicros;
  private long late;
  private long errors;
  private long missing;
  private long lost;

  Tally(String name, long startNanos) {
    this.name = name;
    this.startNanos = startNanos;
  }

  void add(long nanos, RedisValue reply, boolean isMissing, int lostWrites) {
    long micros = nanos / 1000;
    boolean failed = reply instanceof RedisValue.Failure;
    histogram.recordValue(micros);
    ended++;
    maxMicros = Math.max(maxMicros, micros);
    late += failed || micros > IntervalStats.LATE_MILLIS * 1000L ? 1 : 0;
    errors += failed ? 1 : 0;
    missing += isMissing ? 1 : 0;
    lost += lostWrites;
  }

  boolean isComplete() {
    return endNanos != Long.MAX_VALUE && ended == issued;
  }

  private double percentileMillis(double percent) {
    return Math.min(histogram.getValueAtPercentile(percent), maxMicros) / 1e3;
  }

  IntervalStats stats(long originNanos) {
    return new IntervalStats(
        name,
        (startNanos - originNanos) / 1e9,
        (endNanos - startNanos) / 1e9,
        ended,
        percentileMillis(50),
        percentileMillis(99),
        percentileMillis(99.9),
        maxMicros / 1e3,
        late,
        errors,
        missing,
        lost,
        disconnects);
  }
}
