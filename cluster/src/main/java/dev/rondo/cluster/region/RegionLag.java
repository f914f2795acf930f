package dev.rondo.cluster.region;

/**
 * How far this region is behind another.
 *
 * @param millis this region has all writes of the other that are older. If that is not known, it is
 *     the time since this node began to ask
 * @param isKnown false until a node of this region has caught up with the other since its start
 */
public record RegionLag(Region region, long millis, boolean isKnown) {
  /** Whether the lag may be longer than a limit. */
  public boolean exceeds(long maxMillis) {
    return !isKnown || millis > maxMillis;
  }
}
