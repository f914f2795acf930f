package dev.rondo.cluster.network.transport;

/**
 * Measures how much longer than usual a message took, from its sending time on one monotonic clock
 * and its arrival time on another, whose offset is not known.
 *
 * <p>The difference of the two times is the offset plus the duration. The least difference of the
 * last minutes stands for the offset; older ones are dropped because clocks drift. After a silence
 * the last one still counts, with a tolerance for the drift. Not thread-safe.
 */
public final class Lateness {
  private static final long WINDOW_MILLIS = 60_000;

  /** Two clocks drift apart by at most one part in this number. */
  private static final long DRIFT = 5_000;

  /** Messages that waited for a paused receiver are read within this time. */
  private static final long BURST_MILLIS = 50;

  private long windowStartMillis;
  private long leastNow = Long.MAX_VALUE;
  private long leastBefore = Long.MAX_VALUE;

  /**
   * Adds a message.
   *
   * @param sentMillis by the sender's clock
   * @param cameMillis by the receiver's clock
   * @return how many milliseconds longer it took than the fastest recent one
   */
  public long of(long sentMillis, long cameMillis) {
    if (leastNow == Long.MAX_VALUE) {
      windowStartMillis = cameMillis;
    } else if (cameMillis - windowStartMillis >= WINDOW_MILLIS) {
      leastBefore = leastNow + (cameMillis - windowStartMillis) / DRIFT;
      windowStartMillis = cameMillis;
      leastNow = Long.MAX_VALUE;
    }
    long difference = cameMillis - sentMillis;
    leastNow = Math.min(leastNow, difference);
    return difference - Math.min(leastNow, leastBefore);
  }

  /**
   * Whether the usual transit time is known. It is not for the first messages, because all of them
   * may have been delayed.
   */
  public boolean isKnown(long nowMillis) {
    return leastBefore != Long.MAX_VALUE || nowMillis - windowStartMillis >= BURST_MILLIS;
  }
}
