package dev.rondo.cluster.data.keyspace;

/**
 * The sizes from which a command builds a collection in steps, because doing it under the locks of
 * its keys would delay other clients.
 *
 * @param restoreBytes the threshold for the payload of a RESTORE
 * @param cloneBytes the threshold for a collection that is cloned for another key
 * @param needsOtherNodes whether the replicas build a clone, and not the command's thread
 */
public record LargeValues(long restoreBytes, long cloneBytes, boolean needsOtherNodes) {

  public static final LargeValues ONE_NODE = new LargeValues(128 << 10, 512 << 10, false);

  /**
   * The thresholds in a cluster. They are higher than on one node, because each step needs
   * messages, and a clone that is built in steps is not atomic.
   */
  public static final LargeValues CLUSTER = new LargeValues(1 << 20, 8 << 20, true);

  /** For commands that must be a single step, as in a transaction or script. */
  public static final LargeValues NEVER = new LargeValues(Long.MAX_VALUE, Long.MAX_VALUE, false);
}
