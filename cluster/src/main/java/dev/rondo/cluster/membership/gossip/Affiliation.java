package dev.rondo.cluster.membership.gossip;

import dev.rondo.cluster.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The cluster that a node belongs to.
 *
 * @param cluster its id; null for a node without a ring
 * @param isDonor whether the node has rows from outside the cluster that it has not handed over
 * @param isUnused whether the node has never stored a key
 */
public record Affiliation(@Nullable NodeId cluster, boolean isDonor, boolean isUnused) {
  public static final Affiliation NONE = new Affiliation(null, false, false);

  /** Whether the two nodes belong to different clusters. */
  boolean isForeignTo(Affiliation other) {
    return cluster != null && other.cluster != null && !cluster.equals(other.cluster);
  }
}
