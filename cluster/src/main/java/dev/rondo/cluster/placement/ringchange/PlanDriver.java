package dev.rondo.cluster.placement.ringchange;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.membership.gossip.Membership;
import dev.rondo.cluster.membership.gossip.MembershipView;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.cluster.network.transport.Handlers;
import dev.rondo.cluster.network.transport.Inbox.ReplyTo;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.RingMessages;
import dev.rondo.cluster.ring.Plan;
import dev.rondo.cluster.ring.Plan.Phase;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.ring.TopologyCodec;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leads a plan through its phases: sends the topology to every node that it concerns, asks whether
 * the node is ready, and makes the next topology when all are. The keeper of the ring does this;
 * the next keeper asks again for everything it needs. A node that does not answer delays the plan;
 * if a new node does not answer for long, the plan is cancelled. Thread-safe.
 */
public final class PlanDriver {
  private static final Logger LOG = LoggerFactory.getLogger(PlanDriver.class);

  /** For how long the nodes are asked in quick succession whether they are ready to switch. */
  private static final long HURRY_MILLIS = 500;

  private final NodeId self;
  private final RingHolder rings;
  private final Membership membership;
  private final RingSender sender;
  private final Timers timers;
  private final Plans plans;
  private final Predicate<Topology> isReadyHere;
  private final long joinTimeoutNanos;

  /** The nodes that are ready for the next phase. */
  @GuardedBy("this")
  private final Set<NodeId> ready = new HashSet<>();

  @GuardedBy("this")
  private final Set<NodeId> asked = new HashSet<>();

  /** The unreachable nodes that the end of the plan does not wait for. */
  @GuardedBy("this")
  private SkippedNodes leftBehind = new SkippedNodes(0, Set.of());

  /**
   * Nodes that were unreachable in the phase SWITCH.
   *
   * @param epoch from this epoch on, their requests are refused until they have it
   */
  private record SkippedNodes(long epoch, Set<NodeId> nodes) {}

  @GuardedBy("this")
  private long epoch;

  /** When this node began to lead the present phase. */
  @GuardedBy("this")
  private long epochSinceNanos;

  /** Since when a new node has been unreachable; null when none is. */
  @GuardedBy("this")
  private @Nullable Long missingSinceNanos;

  /**
   * @param isReadyHere whether this node has done what a topology's phase demands
   * @param joinTimeoutNanos how long a new node may be unreachable before the plan is cancelled
   */
  public PlanDriver(
      NodeId self,
      RingHolder rings,
      Membership membership,
      RingSender sender,
      Timers timers,
      Plans plans,
      Predicate<Topology> isReadyHere,
      long joinTimeoutNanos) {
    this.self = self;
    this.rings = rings;
    this.membership = membership;
    this.sender = sender;
    this.timers = timers;
    this.plans = plans;
    this.isReadyHere = isReadyHere;
    this.joinTimeoutNanos = joinTimeoutNanos;
  }

  /** Receives a topology; the reply says whether this node is ready for the next one. */
  public RingMessages.TopologyReply adopt(RingMessages.TopologyUpdate shown) {
    rings.offer(shown.topology());
    Topology topology = rings.topology();
    return topology == null
        ? new RingMessages.TopologyReply(shown.id(), 0, false)
        : new RingMessages.TopologyReply(shown.id(), topology.epoch(), isReadyHere.test(topology));
  }

  /** Does the next steps that are possible; called regularly. */
  public void tick() {
    long nowNanos = timers.nowNanos();
    Topology topology = rings.topology();
    if (topology == null || topology.plan() == null || !isKeeper(topology)) {
      synchronized (this) {
        epoch = 0;
        missingSinceNanos = null;
      }
      return;
    }
    if (giveUp(topology, topology.plan(), nowNanos)
        && !Plans.mayContinueElsewhere(membership.view(), topology)) {
      plans.cancel(membership.view());
      return;
    }
    List<NodeId> participants = topology.participants();
    Set<NodeId> toAsk = new HashSet<>();
    synchronized (this) {
      if (epoch != topology.epoch()) {
        epoch = topology.epoch();
        epochSinceNanos = nowNanos;
        ready.clear();
        asked.clear();
      }
      if (isReadyHere.test(topology)) {
        ready.add(self);
      }
      for (NodeId node : participants) {
        if (!node.equals(self) && !ready.contains(node) && asked.add(node)) {
          toAsk.add(node);
        }
      }
    }
    if (advance(topology)) {
      if (participants.size() == 1) {
        tick(); // no reply will start the next phase
      }
    } else if (!toAsk.isEmpty()) {
      byte[] bytes = TopologyCodec.encode(topology, rings.donors());
      toAsk.forEach(node -> ask(node, topology, bytes));
    }
  }

  /**
   * The next topology, or null while a node is to be waited for. Writes to moving slots wait in
   * SWITCH, so unreachable nodes are not waited for then, if most nodes are reachable.
   */
  @GuardedBy("this")
  private @Nullable Topology next(Topology topology) {
    List<NodeId> participants = topology.participants();
    Set<NodeId> missing = new HashSet<>(participants);
    missing.removeAll(ready);
    if (missing.isEmpty()
        || (leftBehind.epoch() == topology.epoch() && leftBehind.nodes().containsAll(missing))) {
      return topology.advance(self);
    }
    boolean goesOn =
        topology.isSwitching()
            && 2 * missing.size() < participants.size()
            && missing.stream().noneMatch(membership.view()::isLive)
            && leasesHaveEnded()
            && topology.canSwitchWithout(missing);
    if (!goesOn) {
      return null;
    }
    LOG.warn("slots switch to the new ring without the unreachable nodes {}", missing);
    Topology next = topology.jumpEpoch(self);
    leftBehind = new SkippedNodes(next.epoch(), missing);
    return next;
  }

  /**
   * Whether an unreachable node has lost its leases of the moving slots: the others have not
   * renewed them since the phase began.
   */
  @GuardedBy("this")
  private boolean leasesHaveEnded() {
    return timers.deadlineIn(-SlotLeases.LONGEST_MILLIS) - epochSinceNanos >= 0;
  }

  private boolean isKeeper(Topology topology) {
    return RingKeeper.isKeeper(membership.view(), topology);
  }

  /** Whether the plan is for a node that has left again, or seems to be lost. */
  private synchronized boolean giveUp(Topology topology, Plan plan, long nowNanos) {
    MembershipView view = membership.view();
    List<NodeId> missing =
        plan.phase() == Phase.SWITCH
            ? List.of()
            : plan.other().nodes().stream()
                .map(RingNode::id)
                .filter(node -> !topology.ring().contains(node) && !view.isLive(node))
                .toList();
    if (missing.isEmpty()) {
      missingSinceNanos = null;
    } else if (missingSinceNanos == null) {
      missingSinceNanos = nowNanos;
    }
    return missing.stream().anyMatch(view::hasLeft)
        || (missingSinceNanos != null && nowNanos - missingSinceNanos > joinTimeoutNanos);
  }

  private void ask(NodeId node, Topology topology, byte[] bytes) {
    sender.send(
        node,
        bytes,
        reply -> answered(node, topology, reply.epoch() == topology.epoch() && reply.ready()));
  }

  private void answered(NodeId node, Topology topology, boolean isReady) {
    synchronized (this) {
      if (epoch != topology.epoch()) {
        return;
      }
      asked.remove(node);
      if (isReady) {
        ready.add(node);
      }
    }
    if (isReady) {
      // if this task is dropped, the next tick advances
      rings
          .fileThread()
          .execute(() -> {
            var _ = advance(topology);
          });
    }
    hurry(topology);
  }

  /** Writes wait for the end of SWITCH, so its first steps do not wait for the regular tick. */
  private synchronized void hurry(Topology topology) {
    boolean isYoung =
        epoch != topology.epoch() || timers.deadlineIn(-HURRY_MILLIS) - epochSinceNanos < 0;
    if (topology.isSwitching() && isYoung) {
      timers.later(1, this::tick);
    }
  }

  /** Makes the next topology when all nodes are ready. */
  private boolean advance(Topology topology) {
    Topology next;
    synchronized (this) {
      next = epoch == topology.epoch() ? next(topology) : null;
      if (next == null) {
        return false;
      }
      epoch = 0;
    }
    LOG.debug("all nodes are ready for {}", next);
    rings.propose(next);
    if (!next.equals(rings.topology())) {
      return true; // an operator has cancelled or replaced the plan meanwhile
    }
    // Writes wait for the end of SWITCH, and gossip sends a node at most one ring a second.
    byte[] bytes = TopologyCodec.encode(next, rings.donors());
    topology.participants().stream()
        .filter(node -> !node.equals(self))
        .forEach(node -> ask(node, next, bytes));
    hurry(next);
    if (next.plan() == null) {
      for (NodeId node : topology.gone()) {
        if (next.contains(node)) {
          plans.forget(membership.view(), node); // the node was forgotten in SWITCH
        } else {
          membership.declareLeft(node);
        }
      }
    }
    return true;
  }

  /** Registers the messages that this class handles. */
  public void addHandlers(Handlers<Message, NodeId, ReplyTo> table) {
    table.on(
        RingMessages.TopologyUpdate.class,
        (_, ring, replyTo) -> rings.fileThread().execute(() -> replyTo.send(adopt(ring))));
  }
}
