package dev.rondo.cluster.keyspace;

import dev.rondo.storage.version.VectorClock;

/** This node's right to create versions: the slot's lease, if it holds one. */
public interface Authority {
  /** No lease: versions may have any time, and other nodes may make some as well. */
  Authority WITHOUT_LEASE =
      new Authority() {
        @Override
        public boolean allows(long hybridTime) {
          return true;
        }

        @Override
        public long supersedesUpTo() {
          return 0;
        }

        @Override
        public long since() {
          return Long.MAX_VALUE;
        }
      };

  /** Whether a version may have a hybrid time; if not, the write fails and changes nothing. */
  boolean allows(long hybridTime);

  /**
   * The hybrid time up to which this node has seen every write that a majority has; 0 if that is
   * unknown. An older write that turns up later had failed on another node, so a deletion by this
   * node removes it, too.
   */
  long supersedesUpTo();

  /** A hybrid time since which no other node can have written; {@link Long#MAX_VALUE} for never. */
  long since();

  /** Whether an unreachable node may have a failed write that was made from a version. */
  default boolean mayMissFailedWrites(VectorClock version) {
    return false;
  }

  /**
   * What a write has seen if it is made from a version: that, and the failed writes of the nodes
   * that coordinated the key before. So these do not take effect after it.
   */
  default VectorClock superseding(VectorClock version) {
    return version;
  }
}
