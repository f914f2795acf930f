package dev.rondo.cluster.upgrade;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.keyspace.WritePermit;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.VectorClock;

/**
 * Lets a leased write supersede failed ones as a node of version 8 does. A change of elements
 * covers what the other replicas wrote before this term, and a deletion covers everything before
 * it.
 *
 * @param number of the lease
 */
public record MixedClusterPermit(WritePermit lease, ClusterState state, int slot, long number)
    implements WritePermit {
  @Override
  public boolean allows(long hybridTime) {
    return lease.allows(hybridTime);
  }

  @Override
  public long since() {
    return lease.since();
  }

  @Override
  public boolean isLeased() {
    return true;
  }

  @Override
  public boolean needsWriteBack(Key key, VectorClock version) {
    return lease.needsWriteBack(key, version);
  }

  @Override
  public VectorClock seen(VectorClock version, boolean deletes) {
    if (deletes) {
      return version.withFloor(number);
    }
    VectorClock seen = version;
    for (NodeId node : state.replicas(slot)) {
      if (seen.counterOf(node.actor()) < since() && !node.equals(state.self())) {
        seen = seen.advance(node.actor(), since());
      }
    }
    return seen;
  }
}
