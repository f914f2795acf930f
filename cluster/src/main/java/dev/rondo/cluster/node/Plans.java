package dev.rondo.cluster.node;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.Member;
import dev.rondo.cluster.membership.MemberState;
import dev.rondo.cluster.membership.MembershipView;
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
final class Plans {
  private static final Logger LOG = LoggerFactory.getLogger(Plans.class);

  private final NodeId self;
  private final RingHolder rings;
  private final TokenAllocator allocator;

  Plans(NodeId self, RingHolder rings) {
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

  /** Removes a node from the ring; its data move to the others first. */
  void leave(MembershipView view, NodeId node) {
    change(
        view,
        Kind.LEAVE,
        List.of(),
        ring -> {
          require(ring.contains(node), "node " + node + " is not in the ring");
          require(
              ring.nodes().size() > ring.replicas(),
              "%d nodes are the minimum, because each key has %d replicas"
                  .formatted(ring.nodes().size(), ring.replicas()));
          return allocator.leave(ring, node);
        });
  }

  /** Replaces a lost node by a new one. */
  void replace(MembershipView view, NodeId lost, NodeId fresh) {
    change(
        view,
        Kind.REPLACE,
        List.of(lost),
        ring -> {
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
          return allocator.replace(
              ring, lost, new RingNode(fresh, weight, member.rack(), member.dataCentre()));
        });
  }

  /** Gives a node another weight. */
  void reweigh(MembershipView view, NodeId node, int weight) {
    change(
        view,
        Kind.REWEIGH,
        List.of(),
        ring -> {
          require(ring.contains(node), "node " + node + " is not in the ring");
          require(
              weight >= 1 && weight <= RingNode.MAX_WEIGHT,
              "a weight is 1 to " + RingNode.MAX_WEIGHT);
          RingNode old = ring.node(node).orElseThrow();
          require(old.weight() != weight, "node " + node + " has this weight already");
          return allocator.replace(
              ring, node, new RingNode(node, weight, old.rack(), old.dataCentre()));
        });
  }

  /** Lets one node coordinate all slots, or ends that; no data move. */
  void keepTogether(MembershipView view, boolean together) {
    change(
        view,
        Kind.REARRANGE,
        List.of(),
        ring -> {
          require(ring.keepsTogether() != together, "this is already the case");
          if (together) {
            Ring.whyNotTogether(ring.nodes(), ring.replicas()).ifPresent(Plans::refuse);
          }
          return ring.withTogether(together);
        });
  }

  private static void refuse(String reason) {
    throw new PlanRefusedException(reason);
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

  private synchronized void change(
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
    obstacle(view, topology, gone)
        .ifPresent(
            reason -> {
              throw new PlanRefusedException(reason);
            });
    begin(topology, kind, made, gone);
  }

  private void begin(Topology topology, Kind kind, Ring target, List<NodeId> gone) {
    Topology begun = topology.begin(kind, target, gone, self);
    LOG.info("starting to change the ring: {}", begun);
    rings.propose(begun);
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      refuse(otherwise);
    }
  }
}
