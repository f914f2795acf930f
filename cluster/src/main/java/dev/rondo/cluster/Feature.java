package dev.rondo.cluster;

/**
 * Something that the previous release cannot read: a message, a field or a stored form. A node uses
 * it only when the {@link ClusterVersion} has it, so every node can be downgraded until then. Nodes
 * learn of a new version at different moments, so receivers always accept the new form.
 */
public enum Feature {
  /** A ring says when its cluster was bootstrapped, and whether it is provisional. */
  CLUSTER_IDENTITY(10),

  /**
   * Gossip may report a node of the ring as left. The previous release would remove that node
   * without a plan.
   */
  FORGET_BY_PLAN(10),

  /** A node reports the keys that were read without their leaseholder. */
  USE_REPORTS(10),

  /** The message FetchUnloggedRows. */
  FETCH_UNLOGGED_ROWS(10),

  /** The receiver of a forwarded write asks its sender for more time with a ForwardRenewal. */
  FORWARD_FENCE(10),

  /** A forwarded transaction may contain PUBLISH and SPUBLISH. */
  PUBLISH_AT_EXECUTOR(10),

  /** FLUSHDB holds requests on all members while it runs, and members finish an interrupted one. */
  FLUSH_BARRIER(10),

  /** Nodes retain flushed rows, note later removals in vector clocks, and can undo a flush. */
  FLUSH_UNDO(10),

  /** A member may report a reduced lease share, and other replicas request the remaining leases. */
  LEASE_SHARES(10),

  /**
   * A promise may concern recent events. The previous release checks its open writes against its
   * own {@code repair-settle-age}, whatever the event.
   */
  RECENT_PROMISES(10),

  /** The message AskOpenWrites, with which a leaseholder finds clean slots. */
  CLEAN_SLOTS(10),

  /** A cross-slot transaction is answered at its commit, and its effects can be awaited. */
  REPLY_AT_COMMIT(10),

  /** Users, functions, settings and events have one file and one pair of messages. */
  ONE_METADATA_STORE(10),
  ;

  private final int version;

  Feature(int version) {
    this.version = version;
  }

  /** Whether a cluster of this version has the feature. */
  public boolean isIn(int clusterVersion) {
    return clusterVersion >= version;
  }
}
