package dev.rondo.cluster.network.peer;

/**
 * Estimates the CPU time of background messages, which several threads share with the requests of
 * clients. The budget's rate follows the measured delay, so an error changes only the minimums and
 * the shares of the jobs.
 */
public final class MessageCost {
  private static final long NANOS_PER_ROW = 5_000;
  private static final long NANOS_PER_BYTE = 2;

  private MessageCost() {}

  /**
   * Estimates the CPU time of sending or receiving a message. One without rows counts as one row.
   */
  public static long nanosOf(long bytes, int rows) {
    return Math.max(1, rows) * NANOS_PER_ROW + bytes * NANOS_PER_BYTE;
  }
}
