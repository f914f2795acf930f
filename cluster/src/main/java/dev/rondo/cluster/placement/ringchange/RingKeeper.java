package dev.rondo.cluster.placement.ringchange;

import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.membership.gossip.MembershipView;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.upgrade.Feature;
import java.util.List;

/**
 * Adds waiting nodes to the ring, and raises the cluster version. The live node with the lowest id
 * does that. If nodes disagree and two do it at once, the ring with the higher epoch wins, or with
 * equal epochs the one that the node with the higher id made, and nodes that are missing in it are
 * added by the next plan.
 *
 * <p>All nodes that wait at that moment are added by one plan; see {@link Plans}.
 */
public final class RingKeeper {
  /**
   * After a full stop, a spare node may start this many ticks later than the others: ten minutes.
   */
  private static final int TICKS_FOR_SPARES = 2400;

  private final RingHolder rings;
  private final Plans plans;
  private int ticksWithoutSpare;

  public RingKeeper(RingHolder rings, Plans plans) {
    this.rings = rings;
    this.plans = plans;
  }

  /** Does the next steps that are possible; called regularly. */
  public void tick(MembershipView view) {
    Topology topology = rings.topology();
    if (topology != null && isKeeper(view, topology)) {
      // members outside the ring count, too, because they serve clients
      plans.changeIdentity(view, identity -> identity.upgradedTo(view.lowestVersion()));
      addJoiningNodes(view, topology.ring());
      endKeepingTogether(view, topology);
    }
  }

  /** A ring that keeps a spare node out does so until an operator admits that node. */
  private void endKeepingTogether(MembershipView view, Topology topology) {
    Ring ring = topology.ring();
    boolean mayEnd =
        ring.keepsTogether()
            && Feature.LEADERS.isIn(ring.identity().version())
            && view.members().stream()
                .allMatch(member -> ring.contains(member.id()) || member.hasLeft())
            && plans.obstacle(view, topology, List.of()).isEmpty();
    ticksWithoutSpare = mayEnd ? ticksWithoutSpare + 1 : 0;
    if (ticksWithoutSpare > TICKS_FOR_SPARES) {
      plans.endKeepingTogether(view);
    }
  }

  /**
   * Whether this node is the keeper of the ring: the live node with the lowest id that is in it and
   * not lost.
   */
  static boolean isKeeper(MembershipView view, Topology topology) {
    for (Member member : view.live()) {
      if (topology.ring().contains(member.id()) && !topology.isGone(member.id())) {
        return member.id().equals(view.self().id());
      }
    }
    return false;
  }

  private void addJoiningNodes(MembershipView view, Ring ring) {
    List<RingNode> fresh =
        joining(view).stream()
            .filter(member -> !ring.contains(member.id()) && !member.affiliation().isDonor())
            .map(RingKeeper::ringNode)
            .toList();
    if (!fresh.isEmpty()) {
      plans.join(view, fresh);
    }
  }

  private static List<Member> joining(MembershipView view) {
    return view.live().stream().filter(each -> each.state() == MemberState.JOINING).toList();
  }

  public static RingNode ringNode(Member member) {
    return new RingNode(member.id(), member.weight(), member.rack(), member.dataCentre());
  }
}
