package dev.rondo.cluster.node.lifecycle;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.membership.gossip.MembershipView;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import java.util.List;

/**
 * Decides whether a node yields its slots because its data has reached its limit. Only a
 * coordinator refuses data, so yielding helps while the other replicas have room. Nodes with equal
 * limits reach them together, and then none must yield. Not thread-safe.
 */
final class DataLimitState {
  /** How long a node refuses data before it yields. By then it knows whether others are full. */
  private static final long YIELDS_AFTER_NANOS = 3_000_000_000L;

  /** How long a node counts as full after it refused data, because sizes swing around a limit. */
  private static final long FULL_FOR_NANOS = 10_000_000_000L;

  private boolean refuses;
  private boolean isFull;
  private boolean yields;
  private long waitsSinceNanos;

  /** When it last refused data. */
  private long refusedNanos;

  /** Whether this node refuses new data at this moment; called regularly. */
  void refuses(boolean refusesNow, long nowNanos) {
    if (!refuses) {
      waitsSinceNanos = nowNanos;
    }
    refuses = refusesNow;
    if (refusesNow) {
      refusedNanos = nowNanos;
    }
    isFull = refusesNow || (isFull && nowNanos - refusedNanos < FULL_FOR_NANOS);
  }

  /** See {@link Member#isFull}. */
  boolean isFull() {
    return isFull;
  }

  /** Whether other replicas should coordinate; called regularly. */
  boolean yields(MembershipView view, Ring ring, long nowNanos) {
    boolean isUp = view.self().state() == MemberState.UP;
    return yields(isFull && othersHaveRoom(view, ring), isUp, nowNanos);
  }

  boolean yields(boolean othersHaveRoom, boolean isUp, long nowNanos) {
    boolean helps = isFull && othersHaveRoom;
    // a node that coordinates nothing finds no keys to evict, so it may refuse only for that reason
    boolean waits = helps && refuses && isUp;
    if (!waits) {
      waitsSinceNanos = nowNanos;
    }
    yields = helps && (yields || nowNanos - waitsSinceNanos >= YIELDS_AFTER_NANOS);
    return yields;
  }

  /** Whether each slot of this node has a majority in its data centre that is up and not full. */
  private static boolean othersHaveRoom(MembershipView view, Ring ring) {
    Member self = view.self();
    List<NodeId> near =
        ring.nodes().stream()
            .filter(node -> node.dataCentre().equals(self.dataCentre()))
            .map(RingNode::id)
            .toList();
    List<NodeId> withRoom =
        view.live().stream()
            .filter(member -> member.state() == MemberState.UP && !member.isFull())
            .map(Member::id)
            .filter(id -> near.contains(id) && !id.equals(self.id()))
            .toList();
    return ring.ranges().stream()
        .map(range -> range.replicas())
        .filter(replicas -> replicas.contains(self.id()))
        .allMatch(replicas -> 2 * countIn(replicas, withRoom) > countIn(replicas, near));
  }

  private static long countIn(List<NodeId> replicas, List<NodeId> wanted) {
    return replicas.stream().filter(wanted::contains).count();
  }
}
