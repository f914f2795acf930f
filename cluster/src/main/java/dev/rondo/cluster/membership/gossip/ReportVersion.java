package dev.rondo.cluster.membership.gossip;

/**
 * Orders the reports of a member: by incarnation, then by heartbeat. The hash of the contents
 * decides between reports that should not both exist (two processes with one id), so that all
 * members keep the same one.
 */
record ReportVersion(long incarnation, long heartbeat, int hash)
    implements Comparable<ReportVersion> {
  /** The version of an unknown member. */
  static final ReportVersion NONE = new ReportVersion(0, 0, 0);

  @Override
  public int compareTo(ReportVersion other) {
    if (incarnation != other.incarnation) {
      return Long.compare(incarnation, other.incarnation);
    }
    if (heartbeat != other.heartbeat) {
      return Long.compare(heartbeat, other.heartbeat);
    }
    return Integer.compareUnsigned(hash, other.hash);
  }

  /** Whether at most the heartbeat differs. */
  boolean sameContents(ReportVersion other) {
    return incarnation == other.incarnation && hash == other.hash;
  }
}
