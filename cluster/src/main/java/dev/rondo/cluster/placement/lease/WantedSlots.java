package dev.rondo.cluster.placement.lease;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.LeaseShare;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.storage.key.Slots;
import java.util.BitSet;
import java.util.List;

/**
 * The slots whose lease this node should hold: it is their {@linkplain ClusterState#preferred
 * preferred} replica, and a majority can grant one. Thread-safe.
 */
final class WantedSlots {
  private final ClusterState state;
  private volatile boolean isStopping;

  WantedSlots(ClusterState state) {
    this.state = state;
  }

  /** Makes this node want no leases from now on. */
  void stop() {
    isStopping = true;
  }

  /** Whether this node should hold the lease of a slot. */
  boolean contains(int slot) {
    return !isStopping
        && state.isReady()
        && shouldCoordinate(slot, state.replicas(slot))
        && !isMoving(slot);
  }

  /** Returns all wanted slots, in a new set that the caller may change. */
  @SuppressWarnings("ReferenceEquality") // identity is meant
  BitSet all() {
    BitSet slots = new BitSet(Slots.COUNT);
    if (isStopping || !state.isReady()) {
      return slots;
    }

    List<NodeId> last = List.of();
    boolean isMine = false;
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      List<NodeId> replicas = state.replicas(slot);
      // a ring shares one list among slots with equal replicas
      if (replicas != last || slot % LeaseShare.STRIPE_SLOTS == 0) {
        last = replicas;
        isMine = shouldCoordinate(slot, replicas);
      }
      if (isMine && !isMoving(slot)) {
        slots.set(slot);
      }
    }
    return slots;
  }

  private boolean shouldCoordinate(int slot, List<NodeId> replicas) {
    return replicas.contains(state.self())
        && state.self().equals(state.preferred(slot, replicas))
        && state.hasMajority(replicas);
  }

  /** Whether a slot moves to another node, or is about to be received again. */
  boolean isMoving(int slot) {
    return state.isSwitching(slot) || state.isBeingCleared(slot);
  }
}
