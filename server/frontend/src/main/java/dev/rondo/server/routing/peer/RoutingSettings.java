package dev.rondo.server.routing.peer;

/**
 * The settings of forwarded commands.
 *
 * @param requestTimeoutMillis how long a client's request may take, with retries
 * @param firstBackoffMillis the pause before the first retries
 * @param maxAttempts the most attempts of a command
 * @param retryPercent the percentage of forwarded commands that may be retried
 * @param maxReplyBytes the longest reply between nodes
 */
public record RoutingSettings(
    long requestTimeoutMillis,
    long firstBackoffMillis,
    int maxAttempts,
    int retryPercent,
    int maxReplyBytes) {
  public static final RoutingSettings DEFAULT = new RoutingSettings(2000, 10, 32, 20, 512 << 20);

  /** The longest pause between two attempts. */
  static final long MAX_BACKOFF_MILLIS = 320;

  public RoutingSettings {
    if (requestTimeoutMillis <= 0
        || firstBackoffMillis <= 0
        || maxAttempts <= 0
        || retryPercent < 0
        || maxReplyBytes <= 0) {
      throw new IllegalArgumentException("settings must be positive");
    }
  }

  /**
   * How long to wait before the n-th retry, counting from 1. The pause doubles only after four
   * retries, so that a request outlasts a failover or a ring change by a quarter at most.
   */
  long backoffMillis(int retries) {
    int doublings = Math.min((retries - 1) / 4, 30);
    return Math.min(firstBackoffMillis << doublings, MAX_BACKOFF_MILLIS);
  }
}
