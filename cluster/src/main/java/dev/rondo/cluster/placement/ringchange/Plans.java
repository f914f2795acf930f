package dev.rondo.cluster.placement.ringchange;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.membership.gossip.MembershipView;
import dev.rondo.cluster.region.Regions;
import dev.rondo.cluster.ring.ClusterIdentity;
import dev.rondo.cluster.ring.Plan;
import dev.rondo.cluster.ring.Plan.Kind;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.Substitution;
import dev.rondo.cluster.ring.TokenAllocator;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.upgrade.ClusterVersion;
import dev.rondo.cluster.upgrade.Feature;
import dev.rondo.storage.store.Store;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and cancels plans. There is one at a time, and it starts only while every node of the ring
 * is up. Plans that remove lost nodes are the exception: they replace the plan in progress, which
 * would wait for these nodes forever. Thread-safe.
 */
public final class Plans {
  private static final Logger LOG = LoggerFactory.getLogger(Plans.class);

  private final NodeId self;
  private final RingHolder rings;
  private final TokenAllocator allocator;
  private final Store store;
  private final AtomicBoolean isAllocating = new AtomicBoolean();

  /**
   * @param store lends a thread
   */
  public Plans(NodeId self, RingHolder rings, Store store) {
    this.store = store;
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
      // a node that catches up may be waiting for the lost one
      boolean serves =
          member != null
              && view.isLive(node.id())
              && (member.state() == MemberState.UP || !gone.isEmpty());
      if (!serves && !gone.contains(node.id())) {
        return Optional.of("node " + node.id() + " is not up");
      }
    }
    return Optional.empty();
  }

  /**
   * Adds new nodes to the ring, if a plan can start. Those that a ring that {@linkplain
   * Ring#keepsTogether keeps all slots together} has no room for continue waiting.
   *
   * <p>A new ring takes a second to compute on a busy machine. On the caller's thread, that would
   * stop the heartbeats.
   */
  void join(MembershipView view, List<RingNode> fresh) {
    Topology topology = rings.topology();
    if (topology == null
        || obstacle(view, topology, List.of()).isPresent()
        || isAllocating.getAndSet(true)) {
      return;
    }
    store.execute(
        () -> joined(topology.ring(), fresh),
        Completions.after(
            () -> isAllocating.set(false),
            Completions.of(
                target -> beginJoin(topology, target),
                cause -> LOG.warn("the ring for a join cannot be computed", cause))));
  }

  private Ring joined(Ring ring, List<RingNode> fresh) {
    Ring target = ring;
    for (RingNode node : fresh) {
      if (target.hasRoomFor(node)) {
        target = allocator.join(target, node);
      }
    }
    return target;
  }

  private synchronized void beginJoin(Topology topology, Ring target) {
    if (topology.equals(rings.topology()) && !target.equals(topology.ring())) {
      begin(topology, Kind.JOIN, target, List.of());
    }
  }

  /** Starts a plan after which the ring no longer {@link Ring#keepsTogether}. */
  void endKeepingTogether(MembershipView view) {
    change(
        view,
        Kind.REARRANGE,
        ring -> {
          require(ring.keepsTogether(), "this ring keeps no spare node out");
          require(
              Feature.LEADERS.isIn(ring.identity().version()),
              "the upgrade of the cluster is not complete");
          return ring.withTogether(false);
        });
  }

  /** Changes the cluster's identity, when a plan could start. */
  synchronized void changeIdentity(MembershipView view, UnaryOperator<ClusterIdentity> change) {
    Topology topology = topology();
    ClusterIdentity changed = change.apply(topology.identity());
    if (!changed.equals(topology.identity()) && obstacle(view, topology, List.of()).isEmpty()) {
      rings.propose(topology.with(changed, self));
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

  /** Cancels the plan in progress: the old ring stays. */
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
    require(
        plan.kind() != Kind.LEAVE || plan.gone().stream().noneMatch(view::hasLeft),
        "the removal of a forgotten node cannot be cancelled");
    LOG.warn("cancelling the change of ring {}", topology);
    rings.propose(topology.cancel(self));
  }

  /** Starts a plan towards the ring that a function makes of the present one. */
  synchronized void change(MembershipView view, Kind kind, Function<Ring, Ring> target) {
    Topology topology = topology();
    Ring made = target.apply(topology.ring());
    requireNone(obstacle(view, topology, List.of()));
    begin(topology, kind, made, List.of());
  }

  /**
   * Starts a plan that replaces a lost node. It also removes the nodes that were forgotten.
   *
   * @param target makes the ring with the new node of the present one
   */
  synchronized void replace(MembershipView view, NodeId lost, Function<Ring, Ring> target) {
    Topology topology = topology();
    Plan plan = topology.plan();
    boolean forgets = plan != null && plan.kind() == Kind.LEAVE;
    List<NodeId> gone =
        union(topology.gone().stream().filter(node -> forgets || view.hasLeft(node)), lost);
    Ring made = target.apply(topology.ring());
    requireNone(obstacle(view, topology.withoutPlan(), gone));
    begin(topology.withoutPlan(), Kind.REPLACE, without(made, gone), gone);
  }

  /** Whether a plan would wait for a whole region. */
  static boolean lacksRegion(MembershipView view, Ring ring) {
    return Regions.of(ring, "").all().stream()
        .anyMatch(region -> region.nodes().stream().noneMatch(view::isLive));
  }

  /** Replaces a lost node of this region at once: see {@link Substitution}. */
  synchronized void substitute(MembershipView view, RingNode lost, RingNode fresh) {
    Topology topology = topology();
    require(
        topology.plan() == null,
        "another change of the ring waits for an unreachable region: cancel it first");
    require(
        lost.dataCentre().equals(view.self().dataCentre()),
        "while a region is unreachable, a node replaces only nodes of its own region");
    require(
        fresh.dataCentre().equals(lost.dataCentre()) && fresh.rack().equals(lost.rack()),
        "while a region is unreachable, the new node needs the data centre and rack of the lost one");
    require(topology.contains(self) || fresh.id().equals(self), "this node is not in the ring");
    LOG.warn(
        "node {} takes the place of node {} without the unreachable regions",
        fresh.id(),
        lost.id());
    Substitution substitution = new Substitution(topology.epoch() + 1, lost.id(), fresh.id());
    // every member speaks that version, and the oldest formats of rings have no substitutions
    ClusterIdentity identity = topology.identity().upgradedTo(ClusterVersion.PREVIOUS);
    rings.propose(topology.with(identity.with(List.of(substitution)), self));
  }

  /**
   * Starts a plan that removes a lost node, unless one does so or the ring has no other node left.
   * It starts while other nodes are down, and waits until they are back or forgotten, too: they may
   * have the only copy of an acknowledged write.
   */
  synchronized void forget(MembershipView view, NodeId lost) {
    // the proposal is retried only if the topology has changed concurrently
    for (Topology topology = topology(); canForget(topology, lost); topology = topology()) {
      LOG.warn("removing node {} from the ring", lost);
      List<NodeId> gone = union(topology.gone().stream(), lost);
      Plan plan = topology.plan();
      if (topology.isSwitching()) {
        rings.propose(topology.withGone(gone, self)); // the driver continues after this plan
      } else if (plan != null && canContinue(view, topology.ring(), plan)) {
        begin(topology.withoutPlan(), plan.kind(), without(plan.other(), gone), gone);
      } else {
        begin(topology.withoutPlan(), Kind.LEAVE, without(topology.ring(), gone), gone);
      }
    }
  }

  private static boolean canForget(Topology topology, NodeId lost) {
    return (topology.ring().contains(lost) || topology.origin().contains(lost))
        && !topology.isGone(lost)
        && topology.ring().nodes().stream()
            .anyMatch(node -> !node.id().equals(lost) && !topology.isGone(node.id()));
  }

  /** Whether the goal of a plan survives a loss. A decommission could leave too few nodes. */
  private static boolean canContinue(MembershipView view, Ring ring, Plan plan) {
    return plan.kind() != Kind.LEAVE
        && plan.other().nodes().stream()
            .allMatch(node -> ring.contains(node.id()) || view.isLive(node.id()));
  }

  private static List<NodeId> union(Stream<NodeId> nodes, NodeId more) {
    return Stream.concat(nodes, Stream.of(more)).distinct().toList();
  }

  private Ring without(Ring ring, List<NodeId> gone) {
    Ring rest = ring;
    for (NodeId node : gone) {
      rest = rest.contains(node) ? allocator.leave(rest, node) : rest;
    }
    return rest;
  }

  private Topology topology() {
    Topology topology = rings.topology();
    if (topology == null) {
      throw new PlanRefusedException("this node has no ring yet");
    }
    return topology;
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
