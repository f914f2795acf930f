package dev.rondo.server.tools.bench;

import dev.rondo.server.redis.reply.RedisValue;

/**
 * Adds up the results of a period. Percentiles are rounded up by less than 2%. The server's latency
 * histogram is too coarse for a benchmark: it rounds up by as much as 12.5%.
 */
final class Tally {
  private static final int PRECISION_BITS = 6;

  final long startNanos;
  long endNanos = Long.MAX_VALUE;
  long issued;
  long disconnects;

  private final String name;
  private final long[] histogram = new long[bucketOf(Integer.MAX_VALUE) + 1];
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
    histogram[bucketOf((int) Math.min(Integer.MAX_VALUE, micros))]++;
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

  private static int bucketOf(int micros) {
    int shift =
        Math.max(0, Integer.SIZE - 1 - Integer.numberOfLeadingZeros(micros) - PRECISION_BITS);
    return (shift << PRECISION_BITS) + (micros >> shift);
  }

  private double percentileMillis(int permille) {
    int bucket = 0;
    for (long sum = histogram[0]; 1000 * sum < permille * ended; ) {
      sum += histogram[++bucket];
    }
    int shift = Math.max(0, (bucket >> PRECISION_BITS) - 1);
    long highest = ((bucket + 1L - (shift << PRECISION_BITS)) << shift) - 1;
    return Math.min(highest, maxMicros) / 1e3;
  }

  IntervalStats stats(long originNanos) {
    return new IntervalStats(
        name,
        (startNanos - originNanos) / 1e9,
        (endNanos - startNanos) / 1e9,
        ended,
        percentileMillis(500),
        percentileMillis(990),
        percentileMillis(999),
        maxMicros / 1e3,
        late,
        errors,
        missing,
        lost,
        disconnects);
  }
}
