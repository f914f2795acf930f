package dev.rondo.cluster.request.quorum;

import dev.rondo.cluster.network.peer.InFlightLimits;

/**
 * The settings of a coordinator.
 *
 * @param requestTimeoutMillis how long a client's request may take
 * @param sloppy whether fallback nodes also count for a level that needs a majority
 * @param hedgePercent the percentage of reads that may ask another replica because one is slow
 * @param retryPercent the percentage of reads that may be retried because a replica failed
 * @param inFlight the limits on requests in flight to other nodes
 * @param busyWrites how many writes of concurrent clients within 100 ms make a node busy. On a busy
 *     node, replicas that no reply waits for get larger batches
 */
public record RequestSettings(
    long requestTimeoutMillis,
    boolean sloppy,
    int hedgePercent,
    int retryPercent,
    InFlightLimits inFlight,
    int busyWrites) {

  /** The value of {@code busyWrites} in production. No setting changes it. */
  public static final int BUSY_WRITES = 15;

  public static final RequestSettings DEFAULT =
      new RequestSettings(2000, false, 5, 20, InFlightLimits.DEFAULT, BUSY_WRITES);
}
