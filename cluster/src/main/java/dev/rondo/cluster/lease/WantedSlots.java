package dev.rondo.cluster.lease;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.storage.key.Slots;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.List;

/**
 * The slots whose lease this node should hold: it is the first of their replicas that is live and
 * caught up, and a majority can grant one. Thread-safe.
 */
final class WantedSlots {
  private final ClusterState state;
  private volatile boolean isStopping;

  WantedSlots(ClusterState state) {
    this.state = state;
  }

  /** From now on this node wants none. */
  void stop() {
    isStopping = true;
  }

  /** Whether this node should hold the lease of a slot. */
  boolean contains(int slot) {
    return !isStopping
        && state.isReady()
        && shouldCoordinate(state.replicas(slot))
        && !isMoving(slot);
  }

  /** All of them; the set belongs to the caller. */
  BitSet all() {
    BitSet slots = new BitSet(Slots.COUNT);
    if (isStopping || !state.isReady()) {
      return slots;
    }
    IdentityHashMap<List<NodeId>, Boolean> known =
        new IdentityHashMap<>(); // a ring shares equal lists
    List<NodeId> last = List.of();
    boolean isMine = false;
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      List<NodeId> replicas = state.replicas(slot);
      if (replicas != last) {
        last = replicas;
        isMine = known.computeIfAbsent(replicas, this::shouldCoordinate);
      }
      if (isMine && !isMoving(slot)) {
        slots.set(slot);
      }
    }
    return slots;
  }

  private boolean shouldCoordinate(List<NodeId> replicas) {
    return replicas.contains(state.self())
        && state.self().equals(state.firstCaughtUp(replicas))
        && state.hasMajority(replicas);
  }

  /** Whether a slot moves to another node, or is about to be received again. */
  boolean isMoving(int slot) {
    return state.isSwitching(slot) || state.isBeingCleared(slot);
  }
}
