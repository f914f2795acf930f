package dev.rondo.server.tools.bench;

/**
 * The results of the requests that were due in a period.
 *
 * @param late those that took more than {@link #LATE_MILLIS} or failed
 * @param missing reads that found no session
 * @param lost acknowledged writes that these requests showed to be lost
 */
public record IntervalStats(
    String name,
    double startSeconds,
    double seconds,
    long requests,
    double p50Millis,
    double p99Millis,
    double p999Millis,
    double maxMillis,
    long late,
    long errors,
    long missing,
    long lost,
    long disconnects) {
  public static final int LATE_MILLIS = 10;

  public double perSecond() {
    return seconds == 0 ? 0 : requests / seconds;
  }

  public double latePercent() {
    return requests == 0 ? 0 : 100.0 * late / requests;
  }
}
