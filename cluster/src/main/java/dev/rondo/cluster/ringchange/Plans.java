package dev.rondo.cluster.ringchange;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.gossip.Member;
import dev.rondo.cluster.gossip.MemberState;
import dev.rondo.cluster.gossip.MembershipView;
import dev.rondo.cluster.ring.Plan;
import dev.rondo.cluster.ring.Plan.Kind;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.TokenAllocator;
import dev.rondo.cluster.ring.Topology;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and cancels plans. There is one at a time, and it starts only while every node of the ring
 * is up, except lost ones that it removes. Thread-safe.
 */
public final class Plans {
  private static final Logger LOG = LoggerFactory.getLogger(Plans.class);

  private final NodeId self;
  private final RingHolder rings;
  private final TokenAllocator allocator;

  public Plans(NodeId self, RingHolder rings) {
    this.self = self;
    this.rings = rings;
    this.allocator = new TokenAllocator(self);
  }

  /** Why a plan cannot start now; empty when it can. */
  Optional<String> obstacle(MembershipView view, Topology topology, List<NodeId> gone) {
    if (topology.plan() != null) {
      return Optional.of("another change of the ring is under way");
    }
    for (RingNode node : topology.ring().nodes()) {
      Member member = view.member(node.id());
      boolean serves = member != null && view.isLive(node.id()) && member.state() == MemberState.UP;
      if (!serves && !gone.contains(node.id())) {
        return Optional.of("node " + node.id() + " is not up");
      }
    }
    return Optional.empty();
  }

  /**
   * Adds new nodes to the ring, if a plan can start. Those that a ring that {@linkplain
   * Ring#keepsTogether keeps all slots together} has no room for continue waiting.
   */
  void join(MembershipView view, List<RingNode> fresh) {
    Topology topology = rings.topology();
    if (topology == null || obstacle(view, topology, List.of()).isPresent()) {
      return;
    }
    Ring target = topology.ring();
    for (RingNode node : fresh) {
      if (target.hasRoomFor(node)) {
        target = allocator.join(target, node);
      }
    }
    if (!target.equals(topology.ring())) {
      begin(topology, Kind.JOIN, target, List.of());
    }
  }

  /**
   * Raises the cluster version to the lowest version of the live members, when a plan could start.
   * Members outside the ring count, too, because they serve clients.
   */
  synchronized void completeUpgrade(MembershipView view) {
    Topology topology = rings.topology();
    if (topology != null
        && topology.identity().version() < view.lowestVersion()
        && obstacle(view, topology, List.of()).isEmpty()) {
      rings.propose(topology.with(topology.identity().upgradedTo(view.lowestVersion()), self));
    }
  }

  /**
   * Whether unreachable nodes may be finishing the plan without this one: then their topology
   * counts.
   */
  static boolean mayContinueElsewhere(MembershipView view, Topology topology) {
    List<NodeId> participants = topology.participants();
    return 2 * participants.stream().filter(view::isLive).count() < participants.size();
  }

  /** Cancels the plan under way: the old ring stays. */
  synchronized void cancel(MembershipView view) {
    Topology topology = rings.topology();
    Plan plan = topology == null ? null : topology.plan();
    if (topology == null || plan == null) {
      throw new PlanRefusedException("no change of the ring is under way");
    }
    require(
        plan.phase() != Plan.Phase.SWITCH,
        "the change is nearly done and cannot be cancelled any more");
    require(
        !mayContinueElsewhere(view, topology),
        "most nodes cannot be reached, and may be finishing the change");
    LOG.warn("cancelling the change of ring {}", topology);
    rings.propose(topology.cancel(self));
  }

  /** Starts a plan towards the ring that a function makes of the present one. */
  synchronized void change(
      MembershipView view, Kind kind, List<NodeId> gone, Function<Ring, Ring> target) {
    Topology topology = rings.topology();
    if (topology == null) {
      throw new PlanRefusedException("this node has no ring yet");
    }
    if (!gone.isEmpty()) {
      // a lost node would delay a plan that began before
      topology = topology.withoutPlan();
    }
    Ring made = target.apply(topology.ring());
    requireNone(obstacle(view, topology, gone));
    begin(topology, kind, made, gone);
  }

  private void begin(Topology topology, Kind kind, Ring target, List<NodeId> gone) {
    Topology begun = topology.begin(kind, target, gone, self);
    LOG.info("starting to change the ring: {}", begun);
    rings.propose(begun);
  }

  static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new PlanRefusedException(otherwise);
    }
  }

  static void requireNone(Optional<String> obstacle) {
    require(obstacle.isEmpty(), obstacle.orElse(""));
  }
}
