package dev.rondo.cluster.node.lifecycle;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.membership.gossip.Membership;
import dev.rondo.cluster.membership.gossip.MembershipView;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.Handlers;
import dev.rondo.cluster.network.transport.Inbox.ReplyTo;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.Transport;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.placement.lease.Leases;
import dev.rondo.cluster.placement.movement.SlotReceiver;
import dev.rondo.cluster.placement.ringchange.Bootstrap;
import dev.rondo.cluster.placement.ringchange.ClusterMerge;
import dev.rondo.cluster.placement.ringchange.NewSlots;
import dev.rondo.cluster.placement.ringchange.NodeRemoval;
import dev.rondo.cluster.placement.ringchange.RingHolder;
import dev.rondo.cluster.placement.ringchange.RingKeeper;
import dev.rondo.cluster.region.RegionStreams;
import dev.rondo.cluster.region.Regions;
import dev.rondo.cluster.region.ScopedKeyspace;
import dev.rondo.cluster.repair.hintedhandoff.HintDelivery;
import dev.rondo.cluster.repair.recovery.Recovery;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.storage.store.HintStore;
import dev.rondo.storage.store.Store;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node as a member of the ring. It follows each new ring, passes on its hints, and enters the
 * states that the {@link MemberLifecycle} returns. Thread-safe.
 */
public final class RingMember {

  private static final Logger LOG = LoggerFactory.getLogger(RingMember.class);
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** The parts and settings of the node. */
  public record Dependencies(
      RingHolder rings,
      Membership membership,
      Bootstrap bootstrap,
      RingKeeper keeper,
      NodeRemoval removal,
      NewSlots newSlots,
      SlotReceiver receiver,
      ClusterMerge merge,
      Leases leases,
      Leases regionLeases,
      ScopedKeyspace keyspace,
      HintDelivery hintDelivery,
      RegionStreams streams,
      Recovery recovery,
      Store store,
      HintStore hints,
      Transport transport,
      LongSupplier nanoClock,
      long catchUpMillis,
      long requestTimeoutMillis) {}

  private final NodeId self;
  private final Dependencies node;
  private final RingHolder rings;
  private final Membership membership;
  private final MemberLifecycle lifecycle;
  private final long startedNanos;

  public RingMember(NodeId self, Dependencies node, MemberLifecycle lifecycle, long startedNanos) {
    this.self = self;
    this.node = node;
    this.rings = node.rings();
    this.membership = node.membership();
    this.lifecycle = lifecycle;
    this.startedNanos = startedNanos;
  }

  private long now() {
    return node.nanoClock().getAsLong();
  }

  public void start() {
    Topology saved = rings.topology();
    if (saved != null) {
      follow(null, saved);
    }
    rings.addListener(this::topologyChanged);
  }

  public void addHandlers(Handlers<Message, NodeId, ReplyTo> table) {
    table.on(WriteMessages.HintsDelivered.class, (from, notice, _) -> hintsDelivered(from, notice));
  }

  /** Called several times a second. */
  public void tick() {
    long ageNanos = now() - startedNanos;
    MembershipView view = membership.view();
    node.bootstrap().tick(view, ageNanos);
    node.keeper().tick(view);
    node.merge().tick();
    lifecycle.deliversHints(rings.isDismissed() && node.hintDelivery().hasWork());
    updateState();
    node.removal().tick();
    // A node that was unreachable first learns whether it is still in the ring. No leaseholder asks
    // a node that has left, so its hints could undo a reply from a clean slot.
    boolean areHintsValid =
        !rings.isDeclaredLost()
            && !membership.view().self().hasLeft()
            && !node.recovery().isChecking()
            && ageNanos >= node.catchUpMillis() * NANOS_PER_MILLI;
    node.streams().mayDeliverHints(areHintsValid);
    if (areHintsValid) {
      node.hintDelivery().tick();
    } else {
      node.hintDelivery().pause();
    }
    dropLeftovers();
    notifyCaughtUp(view);
  }

  /** This node is about to stop. */
  public void announceStop() {
    lifecycle.stop();
    updateState();
  }

  public void refusesData(boolean refuses) {
    boolean isFull = lifecycle.refusesData(refuses, now());
    if (isFull != membership.view().self().isFull()) {
      membership.setFull(isFull);
    }
  }

  /** Other members had suspected this node, so it may have missed writes. */
  public void wasSuspected() {
    enter(lifecycle.refuted(membership.view().self().state(), now()));
  }

  private void updateState() {
    MembershipView view = membership.view();
    Topology topology = rings.topology(); // before the flags, which may only be newer
    enter(
        lifecycle.next(
            new MemberLifecycle.Situation(
                view,
                topology,
                rings.isDeclaredLost(),
                rings.isDismissed(),
                topology != null && node.receiver().isComplete(topology),
                node.leases().isStoreStuck(),
                !node.store().isWritable(),
                node.recovery().isMergingRegion()),
            now()));
  }

  private void enter(MemberState state) {
    MemberState before = membership.view().self().state();
    if (state != before) {
      LOG.info("this node was {} and is {} now", before, state);
      membership.setState(state);
    }
  }

  private void dropLeftovers() {
    Topology topology = rings.topology();
    if (topology != null
        && node.keyspace().isDeliveredBefore(topology.epoch())
        && node.hints().targets().stream()
            .map(NodeId::new)
            .noneMatch(target -> awaitsHints(topology, target))
        && !node.streams().keepsHintsForRegionOf(rings.survivors())
        && !node.merge().isInProgress()) {
      node.receiver().hintsAreDelivered(topology);
    }
  }

  /**
   * A lost node takes none, and the plan that replaces it waits until the leftovers are dropped.
   */
  private static boolean awaitsHints(Topology topology, NodeId node) {
    return topology.contains(node) && !topology.isGone(node);
  }

  /** Whether slots move: replicas differ for that reason then. */
  public boolean isMoving() {
    Topology topology = rings.topology();
    return !rings.donors().and(membership.view().donors()).isEmpty()
        || (topology != null && topology.plan() != null);
  }

  private void topologyChanged(@Nullable Topology before, Topology after) {
    node.leases()
        .ringChanged(slot ->
            before == null
                || !before.ring().preferenceList(slot).equals(after.ring().preferenceList(slot)));
    String here = after.ring().node(self).map(RingNode::dataCentre).orElse("");
    Regions old = Regions.of(before == null ? null : before.ring(), here);
    Regions present = Regions.of(after.ring(), here);
    node.regionLeases().ringChanged(slot -> !old.replicas(slot).equals(present.replicas(slot)));
    if (!rings.isDeclaredLost()) {
      if (before != null && !after.follows(before)) {
        changedWithoutPlan(before, after);
      }
      follow(before, after);
    }
    if (before != null && after.follows(before)) {
      planWentOn(before, after);
    }
  }

  private void follow(@Nullable Topology before, Topology after) {
    if (node.merge().isInProgress()) {
      node.receiver().forgetFormerCluster();
    }
    node.receiver().follow(before, after);
  }

  private void changedWithoutPlan(Topology before, Topology after) {
    if (before.ring().contains(self)
        && after.ring().contains(self)
        && !before.ring().nodes().stream().allMatch(node -> after.ring().contains(node.id()))) {
      enter(lifecycle.nodeWasRemoved(membership.view().self().state(), now()));
    }
  }

  private void planWentOn(Topology before, Topology after) {
    if (!before.ring().hasSameSlotsAs(after.ring()) || before.isSwitching()) {
      node.newSlots().changed(before.origin(), before.target(), self);
    }
    if (before.contains(self) && !after.contains(self)) {
      LOG.info("this node is not in ring {} any more and can be stopped", after.epoch());
      // a node that was never in the ring gets no requests, and would be added again while it waits
      long answeredWithinMillis = before.origin().contains(self) ? node.requestTimeoutMillis() : 0;
      lifecycle.leave(now(), answeredWithinMillis * NANOS_PER_MILLI);
    }
  }

  /**
   * Notifies recovering members that this node has no hints for them. Only those that are in this
   * node's ring: before, it cannot know what it has to hand over to them.
   */
  private void notifyCaughtUp(MembershipView view) {
    Topology topology = rings.topology();
    if (topology == null || node.merge().isInProgress()) {
      return;
    }
    for (Member member : view.live()) {
      if (member.state() == MemberState.CATCHING_UP
          && topology.contains(member.id())
          && !member.id().equals(self)
          && !node.hintDelivery().keepsAnyFor(member.id())) {
        node.transport()
            .send(
                member.busAddress(),
                member.id(),
                ConnectionClass.GOSSIP,
                new WriteMessages.HintsDelivered(member.incarnation()));
      }
    }
  }

  private void hintsDelivered(NodeId from, WriteMessages.HintsDelivered notice) {
    if (notice.incarnation() == membership.view().self().incarnation()) {
      lifecycle.delivered(from, now());
    }
  }
}
