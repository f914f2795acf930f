package dev.rondo.cluster.lease;

import dev.rondo.storage.version.HybridClock;

/**
 * The duration of leases. The leaseholder counts from before it sent its request, and the replica
 * from when it received it, and longer: so the leaseholder stops first, although the monotonic
 * clocks of both may run at slightly different speeds.
 */
final class LeaseTimes {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** How long a leaseholder uses a lease. */
  static final int HELD_MILLIS = 500;

  /** How long a replica grants no other lease; 5 % more than the leaseholder uses it. */
  static final int GRANTED_MILLIS = 525;

  /** How often a leaseholder renews its leases. */
  static final int RENEWAL_MILLIS = 100;

  /** How long a new round waits at least when there is a reason for it. */
  private static final int SHORTEST_ROUND_MILLIS = 20;

  /** By how much the clock of a leaseholder may be set during a lease. */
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
