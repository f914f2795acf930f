package dev.rondo.cluster.request.forward;

/**
 * The periods during which the sender of a batch lets its writes take effect: {@code
 * cluster/PROTOCOL.md}, "Fencing".
 */
final class FenceGrants {
  /** The period that is granted with a batch, counted from when the batch was sent. */
  static final int FIRST_MILLIS = 250;

  /** The period that a renewal grants, counted from when it was requested. */
  static final int RENEWAL_MILLIS = 1000;

  /**
   * The allowance for the shortest transit time. The receiver cannot measure that time, so its
   * first grant may end up to this much later.
   */
  static final int TRANSIT_MILLIS = 150;

  /** The allowance for clocks that run at different rates on two nodes, as for leases. */
  static final int DRIFT_MILLIS = RENEWAL_MILLIS / 20;

  private FenceGrants() {}
}
