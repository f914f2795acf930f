package dev.rondo.cluster.forward;

/**
 * The times for which the sender of a batch lets its writes take effect: {@code
 * cluster/PROTOCOL.md}, "Fencing".
 */
final class FenceGrants {
  /** Granted with the batch, from when it was sent. */
  static final int FIRST_MILLIS = 250;

  /** Granted by a renewal, from when it was requested. */
  static final int RENEWAL_MILLIS = 1000;

  /**
   * The receiver cannot measure the shortest transit time, so its first grant ends that much later.
   */
  static final int TRANSIT_MILLIS = 150;

  /** The clocks of two nodes may run at different rates, as for leases. */
  static final int DRIFT_MILLIS = RENEWAL_MILLIS / 20;

  private FenceGrants() {}
}
