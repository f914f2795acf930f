package dev.rondo.server.admin.capacity;

/**
 * What requests and sessions cost, for {@link SizePlan}. Processor time is that of all nodes
 * together.
 *
 * @param readMicros a GET on the node that coordinates the key, in microseconds
 * @param writeMicros a SET there
 * @param diskMicros what reads from the disk add to the mean read
 * @param forward sending a read to that node, on both nodes, as a multiple of a read
 * @param send sending a write to one more node, on both nodes, as a multiple of a write
 * @param rowBytes what a row takes on the disk beside the value, without the reserve
 * @param cachedBytes what a session in memory takes beside the value
 * @param messageBytes a request or a reply on the network, beside the value
 */
record Costs(
    double readMicros,
    double writeMicros,
    double diskMicros,
    double forward,
    double send,
    int rowBytes,
    int cachedBytes,
    int messageBytes) {
  private static final double FORWARD = 1.7;
  private static final double SEND = 1.15;
  private static final int ROW_BYTES = 100;
  private static final int CACHED_BYTES = 200;
  private static final int MESSAGE_BYTES = 150;

  /**
   * The costs for a machine with the given single-node read and write times. The other costs were
   * measured with 2 KB values; see "The costs behind rondo plan" in docs/operating/SCALE.md.
   */
  static Costs of(double readMicros, double writeMicros, double diskMicros) {
    return new Costs(
        readMicros, writeMicros, diskMicros, FORWARD, SEND, ROW_BYTES, CACHED_BYTES, MESSAGE_BYTES);
  }
}
