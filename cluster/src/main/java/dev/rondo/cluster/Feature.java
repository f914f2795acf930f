package dev.rondo.cluster;

/**
 * Something that the previous release cannot read: a message, a field or a stored form. A node uses
 * it only when the {@link ClusterVersion} has it, so every node can be downgraded until then. Nodes
 * learn of a new version at different moments, so receivers always accept the new form.
 */
public enum Feature {
  /** The ring names the donors, so that the cluster remembers them across restarts. */
  DONORS_IN_RING(12),

  /** The error of a forwarded command says whether its write may have been applied. */
  WRITE_OUTCOMES(12),

  /**
   * Rows of regions have a history, which makes their merges independent of the order. Their
   * counters can have tallies.
   */
  CAUSAL_HISTORIES(12),

  /**
   * The lag between regions covers the writes of all scopes, and a region closes its gaps as a
   * whole.
   */
  REGION_WATERMARKS(12),

  /** A row crosses the WAN without the values that its receiver has. */
  KNOWN_VALUES(12),

  /** A request for leases leaves out slots and terms that have not changed. */
  LEASE_RENEWALS(12),

  /** Gossip reaches another region through one of its members, which passes the heartbeats on. */
  GOSSIP_BY_REGION(12),

  /** A forwarded batch names its members, so that a slow one can end between two of them. */
  DIVISIBLE_BATCHES(12),

  /** A request that waits for a transaction with many keys is refused early, and sent again. */
  WAITS_FOR_LARGE_COMMANDS(12),

  /** EVALSHA is forwarded without the text of its script, unless the receiver lacks it. */
  SCRIPTS_BY_HASH(12),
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
