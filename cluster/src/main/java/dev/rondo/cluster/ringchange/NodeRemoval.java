package dev.rondo.cluster.ringchange;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.gossip.Member;
import dev.rondo.cluster.gossip.MemberState;
import dev.rondo.cluster.gossip.Membership;
import dev.rondo.cluster.gossip.MembershipView;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.storage.store.HintStore;

/**
 * Removes nodes that are gone for good, with the data that only they had. They leave the ring and
 * the membership, nothing waits for them, and the others share their slots. A node that returns
 * nevertheless takes no part, see {@link RingHolder}. Thread-safe.
 */
public final class NodeRemoval {
  private final Membership membership;
  private final RingHolder rings;
  private final RingKeeper keeper;
  private final HintStore hints;

  public NodeRemoval(Membership membership, RingHolder rings, RingKeeper keeper, HintStore hints) {
    this.membership = membership;
    this.rings = rings;
    this.keeper = keeper;
    this.hints = hints;
  }

  /** An operator declares that a node is gone. */
  synchronized ForgetResult forget(NodeId node) {
    MembershipView view = membership.view();
    Member member = view.member(node);
    if (node.equals(view.self().id())) {
      return ForgetResult.SELF;
    }
    if (!isInRing(node) && (member == null || member.hasLeft())) {
      return ForgetResult.UNKNOWN;
    }
    if (view.isLive(node)) {
      return ForgetResult.LIVE;
    }
    membership.declareLeft(node);
    keeper.removeFromRing(node);
    return ForgetResult.DONE;
  }

  private boolean isInRing(NodeId node) {
    Ring ring = rings.ring();
    return ring != null && ring.contains(node);
  }

  /** Drops hints for nodes that left; called regularly. */
  public void tick() {
    MembershipView view = membership.view();
    Topology topology = rings.topology();
    if (topology == null) {
      return;
    }
    for (long actor : hints.targets()) {
      NodeId target = new NodeId(actor);
      if (!topology.contains(target) && isGone(view, target)) {
        hints.removeAll(actor);
      }
    }
  }

  /** Members that left are soon forgotten, so a node that was unreachable may never learn of it. */
  private static boolean isGone(MembershipView view, NodeId node) {
    Member member = view.member(node);
    return member == null ? view.self().state() == MemberState.UP : member.hasLeft();
  }
}
