package dev.rondo.cluster.ringchange;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.gossip.Member;
import dev.rondo.cluster.gossip.MemberState;
import dev.rondo.cluster.gossip.Membership;
import dev.rondo.cluster.gossip.MembershipView;
import dev.rondo.cluster.hintedhandoff.HintDelivery;
import dev.rondo.cluster.movement.SlotReceiver;
import dev.rondo.cluster.request.ReplicatedKeyspace;
import dev.rondo.cluster.ring.Plan;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.Topology;

/**
 * Whether this node has done what a plan's phase demands, so that the next phase can begin; see
 * {@code docs/internals/INTERNALS.md}. Thread-safe.
 */
public final class Readiness {
  private final Membership membership;
  private final ReplicatedKeyspace coordinator;
  private final HintDelivery replay;
  private final SlotReceiver receiver;

  public Readiness(
      Membership membership,
      ReplicatedKeyspace coordinator,
      HintDelivery replay,
      SlotReceiver receiver) {
    this.membership = membership;
    this.coordinator = coordinator;
    this.replay = replay;
    this.receiver = receiver;
  }

  public boolean isReady(Topology topology) {
    Plan plan = topology.plan();
    if (plan == null || !coordinator.isDoneBefore(topology.epoch())) {
      return false;
    }
    return switch (plan.phase()) {
      case PREPARE -> receiver.isCleared(topology) && isDelivered(topology);
      case MOVE -> receiver.isComplete(topology) && isDelivered(topology) && areUp(topology);
      case SWITCH -> true;
    };
  }

  /**
   * Whether all writes from before the phase have arrived at their replicas. A new replica may miss
   * a write that reaches an old one after the fetch, so the others must have it.
   */
  private boolean isDelivered(Topology topology) {
    return coordinator.isDeliveredBefore(topology.epoch())
        && topology.participants().stream().noneMatch(replay::keepsAnyFor);
  }

  /** Whether all nodes that will be read are up. */
  private boolean areUp(Topology topology) {
    MembershipView view = membership.view();
    return topology.target().nodes().stream().map(RingNode::id).allMatch(node -> isUp(view, node));
  }

  private static boolean isUp(MembershipView view, NodeId node) {
    Member member = view.member(node);
    return member != null && view.isLive(node) && member.state() == MemberState.UP;
  }
}
