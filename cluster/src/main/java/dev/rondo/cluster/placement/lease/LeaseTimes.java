package dev.rondo.cluster.placement.lease;

import dev.rondo.storage.version.HybridClock;

/**
 * The duration of leases. The leaseholder counts from before it sent its request. The replica
 * counts from when it received the request, and for longer. So the leaseholder stops first, even if
 * the two monotonic clocks run at slightly different rates.
 */
final class LeaseTimes {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** How long a leaseholder uses a lease. */
  static final int HELD_MILLIS = 500;

  /** How long a replica grants no other lease; 5 % more than the leaseholder uses it. */
  static final int GRANTED_MILLIS = 525;

  /** How often a leaseholder renews its leases. */
  static final int RENEWAL_MILLIS = 100;

  /**
   * The minimum time between rounds, which applies when the wanted slots may have changed or a
   * lease is awaited.
   */
  private static final int SHORTEST_ROUND_MILLIS = 20;

  /** How far a leaseholder's wall clock may be adjusted during a lease. */
  private static final int CLOCK_SLACK_MILLIS = 50;

  static final long HELD_NANOS = HELD_MILLIS * NANOS_PER_MILLI;
  static final long GRANTED_NANOS = GRANTED_MILLIS * NANOS_PER_MILLI;
  static final long CLOCK_SLACK_NANOS = CLOCK_SLACK_MILLIS * NANOS_PER_MILLI;
  static final long SHORTEST_ROUND_NANOS = SHORTEST_ROUND_MILLIS * NANOS_PER_MILLI;
  static final long RENEWAL_NANOS = RENEWAL_MILLIS * NANOS_PER_MILLI;

  private LeaseTimes() {}

  /** The last hybrid time that the leaseholder may give a write. */
  static long lastTime(long number) {
    return HybridClock.plusMillis(number, HELD_MILLIS + CLOCK_SLACK_MILLIS);
  }
}
