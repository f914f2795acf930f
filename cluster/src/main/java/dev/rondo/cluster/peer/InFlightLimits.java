package dev.rondo.cluster.peer;

/**
 * Limits of requests to other nodes that were sent and not answered. Beyond a limit a new request
 * is refused at once, and nothing was done.
 *
 * @param requestsPerNode to one node
 * @param bytesPerNode of requests to one node; the last one may exceed it
 * @param requests to all nodes together
 * @param bytes of requests to all nodes together
 */
public record InFlightLimits(int requestsPerNode, long bytesPerNode, int requests, long bytes) {
  /** The default. */
  public static final InFlightLimits DEFAULT =
      new InFlightLimits(50_000, 64L << 20, 100_000, 128L << 20);

  public InFlightLimits {
    if (requestsPerNode <= 0 || bytesPerNode <= 0 || requests <= 0 || bytes <= 0) {
      throw new IllegalArgumentException("limits must be positive");
    }
  }
}
