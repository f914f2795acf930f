package dev.rondo.cluster.node;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.Membership;
import dev.rondo.cluster.ring.Topology;

/** The changes of the ring that an operator can ask a node for. Thread-safe. */
public final class RingAdmin {
  private final Membership membership;
  private final RingHolder rings;
  private final Plans plans;
  private final NodeRemoval forgetting;

  RingAdmin(Membership membership, RingHolder rings, Plans plans, NodeRemoval forgetting) {
    this.membership = membership;
    this.rings = rings;
    this.plans = plans;
    this.forgetting = forgetting;
  }

  /** Removes a node that is gone for good. */
  public ForgetResult forget(NodeId node) {
    return forgetting.forget(node);
  }

  /**
   * Starts to take a node out of the ring: its data move to the others first.
   *
   * @throws PlanRefusedException when that is not possible now
   */
  public void leave(NodeId node) {
    plans.leave(membership.view(), node);
  }

  /**
   * Starts to replace a lost node by one that waits to join.
   *
   * @throws PlanRefusedException when that is not possible now
   */
  public void replace(NodeId lost, NodeId fresh) {
    plans.replace(membership.view(), lost, fresh);
  }

  /**
   * Starts to give a node another weight.
   *
   * @throws PlanRefusedException when that is not possible now
   */
  public void reweigh(NodeId node, int weight) {
    plans.reweigh(membership.view(), node, weight);
  }

  /**
   * Lets one node coordinate all slots, or ends that. Does nothing if it is so already, or will be
   * after the plan under way; the first ring follows {@link NodeSettings#keepsTogether}.
   *
   * @throws PlanRefusedException when that is not possible now
   */
  public void keepTogether(boolean together) {
    Topology topology = rings.topology();
    if (topology != null && topology.target().keepsTogether() != together) {
      plans.keepTogether(membership.view(), together);
    }
  }

  /**
   * Cancels the change of the ring that is under way.
   *
   * @throws PlanRefusedException when there is none, or it is nearly done
   */
  public void cancelPlan() {
    plans.cancel(membership.view());
  }
}
