package dev.rondo.storage.version;

/**
 * A hybrid time as a point in time. After a wrong clock it leads the cluster's time, possibly by
 * hours. So it is a type of its own: its age is measured against {@link HybridClock#now}, and it is
 * never compared with an expiry or a clock's reading.
 *
 * @param millisWithLead since 1970; for encoding and display
 */
public record HybridInstant(long millisWithLead) {
  public static HybridInstant of(long hybridTime) {
    return new HybridInstant(hybridTime >>> HybridClock.LOGICAL_BITS);
  }

  /** The age of a hybrid time at this instant; negative for a later one. */
  public long millisSince(long hybridTime) {
    return millisWithLead - of(hybridTime).millisWithLead;
  }

  /** The hybrid time that has a given age at this instant. */
  public long timeBefore(long ageMillis) {
    return HybridClock.ofMillis(millisWithLead - ageMillis);
  }

  /**
   * An upper bound of the cluster's time at this instant; exact unless hybrid time was leading.
   *
   * @param laterMillis another upper bound, such as the present time
   */
  public long clusterMillisAtMost(long laterMillis) {
    return Math.min(millisWithLead, laterMillis);
  }
}
