package dev.rondo.cluster.upgrade;

/**
 * The versions of the protocol between nodes. Each node reports the one that it speaks. The ring
 * holds the cluster's version, which rises when all nodes speak a later one, and enables each
 * {@link Feature} of that version. {@code cluster/RING.md} has the rules.
 */
public final class ClusterVersion {
  /** The version of this release. */
  public static final int CURRENT = 13;

  /** The version of the previous release. Older nodes are refused. */
  public static final int PREVIOUS = 12;

  /** The version of all rings from before release 0.1.0. */
  public static final int OLDEST = 8;

  private ClusterVersion() {}
}
