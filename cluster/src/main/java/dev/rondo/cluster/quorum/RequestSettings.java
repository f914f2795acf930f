package dev.rondo.cluster.quorum;

import dev.rondo.cluster.peer.InFlightLimits;

/**
 * The settings of a coordinator.
 *
 * @param requestTimeoutMillis how long a client's request may take
 * @param sloppy whether a fallback node may take a write for a replica that is down
 * @param hedgePercent how many of a hundred reads may ask one more replica because one is slow
 * @param retryPercent how many of a hundred reads may be repeated because one failed
 * @param inFlight the limits of open requests to other nodes
 * @param busyWrites from so many writes of several clients in a tenth of a second on, replicas that
 *     no reply waits for get larger batches
 */
public record RequestSettings(
    long requestTimeoutMillis,
    boolean sloppy,
    int hedgePercent,
    int retryPercent,
    InFlightLimits inFlight,
    int busyWrites) {

  /** The value in service, for which there is no setting. */
  public static final int BUSY_WRITES = 15;

  /** The default. */
  public static final RequestSettings DEFAULT =
      new RequestSettings(2000, true, 5, 20, InFlightLimits.DEFAULT, BUSY_WRITES);

  /** These settings with another value of {@code sloppy}. */
  public RequestSettings withSloppy(boolean value) {
    return new RequestSettings(
        requestTimeoutMillis, value, hedgePercent, retryPercent, inFlight, busyWrites);
  }

  /** These settings with another value of {@code busyWrites}. */
  public RequestSettings withBusyWrites(int value) {
    return new RequestSettings(
        requestTimeoutMillis, sloppy, hedgePercent, retryPercent, inFlight, value);
  }
}
