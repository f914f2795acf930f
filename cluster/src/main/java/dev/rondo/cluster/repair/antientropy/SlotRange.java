package dev.rondo.cluster.repair.antientropy;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.storage.key.Slots;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Neighbouring slots that this node compares with the same other nodes.
 *
 * @param first the first slot
 * @param last the last slot, included
 * @param replicas all replicas of each of the slots
 * @param peers the nodes to compare with
 */
record SlotRange(int first, int last, List<NodeId> replicas, List<NodeId> peers) {
  /** The most slots in a range. */
  static final int MAX_SLOTS = 64;

  int slots() {
    return last - first + 1;
  }

  /** This range without nodes that are not live now. */
  SlotRange withoutDead(ClusterState state) {
    List<NodeId> live = state.live(peers);
    return live.size() == peers.size() ? this : new SlotRange(first, last, replicas, live);
  }

  /** Whether all replicas take part. */
  boolean isComplete() {
    return peers.size() == replicas.size() - 1;
  }

  /**
   * The ranges that this node compares: slots of which it is the first live replica, with all other
   * live replicas; and its other slots, with nodes that miss writes.
   *
   * @param behind nodes for which hints were dropped here
   */
  static List<SlotRange> plan(ClusterState state, Set<NodeId> behind) {
    List<SlotRange> plan = new ArrayList<>();
    int next = 0;
    while (next < Slots.COUNT) {
      int first = next;
      List<NodeId> replicas = state.replicas(first);
      do {
        next++;
      } while (next < Slots.COUNT && state.replicas(next).equals(replicas));
      List<NodeId> peers = peers(state, replicas, behind);
      for (int from = first; from < next && !peers.isEmpty(); from += MAX_SLOTS) {
        plan.add(new SlotRange(from, Math.min(from + MAX_SLOTS, next) - 1, replicas, peers));
      }
    }
    return plan;
  }

  /** Ranges that cover some slots, to compare with one node. */
  static List<SlotRange> of(BitSet slots, NodeId peer, ClusterState state) {
    List<SlotRange> ranges = new ArrayList<>();
    int end = 0;
    for (int first = slots.nextSetBit(0); first >= 0; first = slots.nextSetBit(end)) {
      end = Math.min(first + MAX_SLOTS, slots.nextClearBit(first));
      ranges.add(new SlotRange(first, end - 1, state.replicas(first), List.of(peer)));
    }
    return ranges;
  }

  private static List<NodeId> peers(ClusterState state, List<NodeId> replicas, Set<NodeId> behind) {
    List<NodeId> live = state.live(replicas);
    if (!live.contains(state.self())) {
      return List.of();
    }
    boolean begins = live.getFirst().equals(state.self());
    Set<NodeId> peers = new HashSet<>(begins ? live : behind);
    peers.remove(state.self());
    return live.stream().filter(peers::contains).toList();
  }
}
