package dev.rondo.cluster.placement.ringchange;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.membership.gossip.Membership;
import dev.rondo.cluster.membership.gossip.MembershipView;
import dev.rondo.cluster.repair.hintedhandoff.HintDelivery;
import dev.rondo.cluster.ring.Donors;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.Substitution;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.storage.store.HintStore;
import java.util.List;

/**
 * Forgets nodes that are permanently lost, with the data that only they had. A plan gives their
 * slots to the other nodes. A node that returns nevertheless takes no part, see {@link RingHolder}.
 * Thread-safe.
 */
public final class NodeRemoval {
  private final Membership membership;
  private final RingHolder rings;
  private final Plans plans;
  private final PlanDriver driver;
  private final HintStore hints;

  public NodeRemoval(
      Membership membership, RingHolder rings, Plans plans, PlanDriver driver, HintStore hints) {
    this.membership = membership;
    this.rings = rings;
    this.plans = plans;
    this.driver = driver;
    this.hints = hints;
  }

  /** An operator declares that a node is lost. */
  synchronized ForgetResult forget(NodeId node) {
    MembershipView view = membership.view();
    Topology topology = rings.topology();
    if (node.equals(view.self().id())) {
      return ForgetResult.SELF;
    }
    boolean isDonor = rings.donors().and(view.donors()).contains(node);
    // a donor is a stranger until it has followed the other nodes of its former ring
    if (view.isLive(node)
        || (isDonor && view.strangers().stream().map(Member::id).anyMatch(node::equals))) {
      return ForgetResult.LIVE;
    }
    boolean hasSlots =
        topology != null && (topology.ring().contains(node) || topology.origin().contains(node));
    boolean isMember = view.member(node) != null && !view.hasLeft(node);
    if (isDonor) {
      rings.record(Donors.forgotten(node));
    }
    if (topology != null && topology.identity().hasReplaced(node)) {
      return isMember || isDonor ? ForgetResult.DONE : ForgetResult.UNKNOWN; // see tick
    }
    if (topology == null || !hasSlots) {
      membership.declareLeft(node);
      return isMember || isDonor ? ForgetResult.DONE : ForgetResult.UNKNOWN;
    }
    if (topology.isGone(node) && !isMember) {
      return ForgetResult.UNKNOWN;
    }
    plans.forget(view, node);
    membership.declareLeft(node);
    driver.tick(); // the last node of a ring serves again before the command returns
    return ForgetResult.DONE;
  }

  /**
   * Drops hints for nodes that left; called regularly. The keeper also removes such nodes from the
   * ring again, because the plan that did so may have lost against a concurrent one.
   */
  public void tick() {
    MembershipView view = membership.view();
    Topology topology = rings.topology();
    if (topology == null) {
      return;
    }
    if (RingKeeper.isKeeper(view, topology)) {
      topology.ring().nodes().stream()
          .map(RingNode::id)
          .filter(view::hasLeft)
          .forEach(node -> plans.forget(view, node));
      // a keeper without the substitution would forget the node, so all regions must be back
      if (plans.obstacle(view, topology, List.of()).isEmpty()) {
        topology.identity().substitutions().stream()
            .map(Substitution::lost)
            .filter(node -> view.member(node) != null && !view.hasLeft(node))
            .forEach(membership::declareLeft);
      }
    }
    for (long actor : hints.targets()) {
      NodeId target = new NodeId(actor);
      if (!HintDelivery.isRegion(target)
          && !topology.contains(target)
          && (isGone(view, target) || topology.identity().hasReplaced(target))) {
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
