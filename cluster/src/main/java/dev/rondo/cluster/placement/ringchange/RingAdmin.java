package dev.rondo.cluster.placement.ringchange;

import static dev.rondo.cluster.placement.ringchange.Plans.require;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.membership.gossip.Membership;
import dev.rondo.cluster.membership.gossip.MembershipView;
import dev.rondo.cluster.ring.Plan.Kind;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.TokenAllocator;
import dev.rondo.cluster.ring.Topology;
import java.util.Optional;

/**
 * The changes of the ring that an operator can ask a node for. Those that start a plan throw {@link
 * PlanRefusedException} when that is not possible now. Thread-safe.
 */
public final class RingAdmin {
  /** Judges a plan before it starts. It is called under a lock, so it must not wait. */
  public interface Veto {
    Veto NONE = (_, _) -> Optional.empty();

    /** Why the ring must not change to the target; empty if it may. */
    Optional<String> against(Ring present, Ring target);
  }

  private final Membership membership;
  private final RingHolder rings;
  private final Plans plans;
  private final NodeRemoval forgetting;
  private final ClusterAdmission admission;
  private final TokenAllocator allocator;

  public RingAdmin(
      Membership membership,
      RingHolder rings,
      Plans plans,
      NodeRemoval forgetting,
      ClusterAdmission admission) {
    this.admission = admission;
    this.membership = membership;
    this.rings = rings;
    this.plans = plans;
    this.forgetting = forgetting;
    this.allocator = new TokenAllocator(membership.view().self().id());
  }

  /** Starts to move this cluster's nodes and data into another cluster. */
  public void merge(NodeId cluster) {
    admission.merge(cluster);
  }

  /** Starts to remove a node that is permanently lost. */
  public ForgetResult forget(NodeId node) {
    return forgetting.forget(node);
  }

  /** Like {@link #forget(NodeId)}, unless there is a veto. */
  public ForgetResult forget(NodeId node, Veto veto) {
    Topology topology = rings.topology();
    if (topology != null
        && !membership.view().isLive(node)
        && topology.target().contains(node)
        && topology.target().nodes().size() > 1) {
      Plans.requireNone(veto.against(topology.origin(), allocator.leave(topology.target(), node)));
    }
    return forget(node);
  }

  /** Starts to take a node out of the ring, unless there is a veto. Its data moves first. */
  public void leave(NodeId node, Veto veto) {
    plans.change(
        membership.view(),
        Kind.LEAVE,
        ring -> {
          require(ring.contains(node), "node " + node + " is not in the ring");
          require(
              ring.nodes().size() > ring.replicas(),
              "%d nodes are the minimum, because each key has %d replicas"
                  .formatted(ring.nodes().size(), ring.replicas()));
          return allowed(veto, ring, allocator.leave(ring, node));
        });
  }

  /** Starts to replace a lost node by one that waits to join. */
  public void replace(NodeId lost, NodeId fresh) {
    MembershipView view = membership.view();

    Ring present = rings.ring();
    if (present != null && Plans.lacksRegion(view, present)) {
      RingNode successor = successor(view, present, lost, fresh);
      plans.substitute(view, present.node(lost).orElseThrow(), successor);
    } else {
      plans.replace(
          view, lost, ring -> allocator.replace(ring, lost, successor(view, ring, lost, fresh)));
    }
  }

  private static RingNode successor(MembershipView view, Ring ring, NodeId lost, NodeId fresh) {
    require(ring.contains(lost), "node " + lost + " is not in the ring");
    require(!view.isLive(lost), "node " + lost + " is live: use leave");
    Member member = view.member(fresh);
    if (member == null
        || !view.isLive(fresh)
        || member.state() != MemberState.JOINING
        || ring.contains(fresh)) {
      throw new PlanRefusedException("node " + fresh + " does not wait to join");
    }
    // with the old weight: otherwise all slots would be distributed anew
    int weight = ring.node(lost).orElseThrow().weight();
    return new RingNode(fresh, weight, member.rack(), member.dataCentre());
  }

  /** Starts to give a node another weight, unless there is a veto. */
  public void reweigh(NodeId node, int weight, Veto veto) {
    plans.change(
        membership.view(),
        Kind.REWEIGH,
        ring -> {
          require(ring.contains(node), "node " + node + " is not in the ring");
          require(
              weight >= 1 && weight <= RingNode.MAX_WEIGHT,
              "a weight is 1 to " + RingNode.MAX_WEIGHT);
          RingNode old = ring.node(node).orElseThrow();
          require(old.weight() != weight, "node " + node + " has this weight already");
          RingNode changed = new RingNode(node, weight, old.rack(), old.dataCentre());
          return allowed(veto, ring, allocator.replace(ring, node, changed));
        });
  }

  private static Ring allowed(Veto veto, Ring present, Ring target) {
    Plans.requireNone(veto.against(present, target));
    return target;
  }

  /** Lets the spare nodes of a ring that {@linkplain Ring#keepsTogether keeps them out} join. */
  public void admitSpares() {
    plans.endKeepingTogether(membership.view());
  }

  /**
   * Cancels the change of the ring that is in progress.
   *
   * @throws PlanRefusedException when there is none, or it is nearly done
   */
  public void cancelPlan() {
    plans.cancel(membership.view());
  }
}
