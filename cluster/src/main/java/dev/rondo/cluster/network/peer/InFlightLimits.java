package dev.rondo.cluster.network.peer;

/**
 * Limits on the requests in flight to other nodes. Beyond a limit, a new request is refused at once
 * without being sent.
 *
 * @param requestsPerNode the most requests to one node
 * @param bytesPerNode the most bytes of requests to one node; the last request may exceed it
 * @param requests the most requests to all nodes together
 * @param bytes the most bytes of requests to all nodes together
 */
public record InFlightLimits(int requestsPerNode, long bytesPerNode, int requests, long bytes) {
  public static final InFlightLimits DEFAULT =
      new InFlightLimits(50_000, 64L << 20, 100_000, 128L << 20);

  public InFlightLimits {
    if (requestsPerNode <= 0 || bytesPerNode <= 0 || requests <= 0 || bytes <= 0) {
      throw new IllegalArgumentException("limits must be positive");
    }
  }
}
