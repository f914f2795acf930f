package dev.rondo.cluster.upgrade;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.SlotLeases;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.version.VectorClock;
import org.jspecify.annotations.Nullable;

/** The checks on which the nodes of version 8 rely. */
public final class MixedCluster {
  private MixedCluster() {}

  /**
   * Whether a delta supersedes a failed write that a row has, as in {@link MixedClusterPermit}.
   * Only the whole entry shows what to remove then.
   */
  public static boolean supersedes(EntryDelta delta, VectorClock stored) {
    VectorClock after = delta.clock();
    for (int i = 0; i < after.size(); i++) {
      long seen = delta.seen().counterOf(after.actor(i));
      boolean isSuperseded = seen < after.counter(i) && after.counter(i) < after.latest();
      if (isSuperseded && stored.counterOf(after.actor(i)) > seen) {
        return true;
      }
    }
    return false;
  }

  /**
   * The holder that a reader of version 8 compares its result with. If the lease has run out, its
   * holder must not rely on its own copy when it gets the lease again.
   */
  public static @Nullable NodeId holderForReader(SlotLeases leases, int slot) {
    NodeId holder = leases.holder(slot);
    if (holder == null) {
      leases.writtenWithoutLease(slot);
    }
    return holder;
  }

  /**
   * Whether a holder has version 8. It has what it wrote itself, and a plain read of its copy takes
   * the place of a confirmed one.
   */
  public static boolean namesNoTerms(ClusterState state, NodeId holder) {
    return state.leaseName() == 0 && !state.isUpgraded(holder);
  }
}
