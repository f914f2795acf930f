package dev.rondo.cluster;

/**
 * Something that the previous release cannot read: a message, a field or a stored form. A node uses
 * it only when the {@link ClusterVersion} has it, so every node can be downgraded until then. Nodes
 * learn of a new version at different moments, so receivers always accept the new form.
 */
public enum Feature {
  /** Consecutive commands of a client are forwarded as one request of their own kind. */
  BATCHES(11),
  /** LOCAL levels use the leases of their region, and their writes cross the WAN once. */
  REGIONS(11),

  /** Messages and keyspace events go only to the nodes whose leased filter they pass. */
  CHANNEL_FILTERS(11),
  /** Changes of users have version vectors, so that concurrent ones undo no revocation. */
  USER_VERSIONS(11),
  /** Data directories have on-disk format 10. */
  DISK_FORMAT_10(11),
  /** Leaseholders report the age of the rows that they read, which can save their validation. */
  ROW_AGES(11),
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
