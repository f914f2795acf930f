package dev.rondo.server.edge.net;

/**
 * The limit of unsent data for a client that receives messages it did not request (MONITOR,
 * pub/sub).
 *
 * @param maxBytes the client is disconnected with more unsent bytes
 * @param softBytes it is also disconnected with more than this for {@code softSeconds} without a
 *     break; 0 for no such limit
 * @param softSeconds see {@code softBytes}
 */
public record PushLimit(long maxBytes, long softBytes, long softSeconds) {
  boolean isExceededBy(long unsentBytes) {
    return unsentBytes > maxBytes;
  }

  boolean isSoftlyExceededBy(long unsentBytes) {
    return softBytes > 0 && unsentBytes > softBytes;
  }
}
