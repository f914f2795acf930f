package dev.rondo.cluster.node;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.gossip.Member;
import dev.rondo.cluster.gossip.MemberState;
import dev.rondo.cluster.gossip.Membership;
import dev.rondo.cluster.gossip.MembershipView;
import dev.rondo.cluster.lifecycle.MemberLifecycle;
import dev.rondo.cluster.movement.SlotReceiver;
import dev.rondo.cluster.movement.SlotSender;
import dev.rondo.cluster.recovery.Recovery;
import dev.rondo.cluster.ring.Plan;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.ringchange.NodeRemoval;
import dev.rondo.cluster.ringchange.PlanDriver;
import dev.rondo.cluster.ringchange.Plans;
import dev.rondo.cluster.ringchange.Readiness;
import dev.rondo.cluster.ringchange.RingAdmin;
import dev.rondo.cluster.ringchange.RingHolder;
import dev.rondo.cluster.ringchange.RingKeeper;
import dev.rondo.cluster.ringchange.Transfer;
import dev.rondo.cluster.transport.ConnectionClass;
import dev.rondo.cluster.transport.Handlers;
import dev.rondo.cluster.transport.Inbox.ReplyTo;
import dev.rondo.cluster.transport.Message;
import dev.rondo.cluster.transport.NodeAddress;
import dev.rondo.cluster.transport.WriteMessages;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's part in the ring: its own state, the plans that change the ring, and the slots that
 * move. Thread-safe.
 */
final class RingPart {

  private static final Logger LOG = LoggerFactory.getLogger(Node.class);
  private static final long NANOS_PER_MILLI = 1_000_000;

  final RingAdmin admin;

  private final Node.Core node;
  private final DataPath data;
  private final Recovery recovery;
  private final NodeId self;
  private final RingHolder rings;
  private final Membership membership;
  private final SlotReceiver receiver;
  private final SlotSender sender;
  private final Transfer transfer;
  private final PlanDriver driver;
  private final RingKeeper keeper;
  private final NodeRemoval removal;
  private final MemberLifecycle lifecycle;
  private final long startedNanos;

  RingPart(Node.Core node, DataPath data, Recovery recovery, List<NodeAddress> seeds) {
    this.recovery = recovery;
    this.node = node;
    this.data = data;
    this.self = node.state().self();
    this.rings = node.rings();
    this.membership = node.membership();
    this.receiver = node.receiver();
    this.startedNanos = now();
    Node.World world = node.world();
    NodeSettings settings = node.settings();
    Plans plans = new Plans(self, rings);
    this.sender = new SlotSender(node.state(), node.local());
    this.transfer =
        new Transfer(
            self,
            world.store(),
            world.hints(),
            world.scheduler(),
            settings.databases(),
            settings.spreadMillis(),
            recovery::wentBack);
    this.driver =
        new PlanDriver(
            self,
            rings,
            membership,
            node.state(),
            node.requests(),
            node.timers(),
            plans,
            new Readiness(membership, data.keyspace, data.hintDelivery, receiver)::isReady,
            settings.joinTimeoutMillis() * NANOS_PER_MILLI);
    this.keeper =
        new RingKeeper(
            self,
            rings,
            plans,
            settings.replicas(),
            settings.keepsTogether(),
            settings.mayFound(),
            seeds,
            world.transport(),
            settings.foundingDelayMillis() * NANOS_PER_MILLI);
    this.removal = new NodeRemoval(membership, rings, keeper, world.hints());
    this.admin = new RingAdmin(membership, rings, plans, removal);
    this.lifecycle =
        new MemberLifecycle(
            settings.catchUpMillis() * NANOS_PER_MILLI,
            settings.spreadMillis() * NANOS_PER_MILLI,
            world.warmUp(),
            startedNanos);
  }

  private long now() {
    return node.world().nanoClock().getAsLong();
  }

  void start() {
    Topology saved = rings.topology();
    if (saved != null) {
      receiver.follow(null, saved);
    }
    rings.addListener(this::topologyChanged);
  }

  void addHandlers(Handlers<Message, NodeId, ReplyTo> table) {
    driver.addHandlers(table);
    sender.addHandlers(table);
    table.on(
        WriteMessages.HintsDelivered.class,
        (from, notice, replyTo) -> hintsDelivered(from, notice));
  }

  /** Called several times a second. */
  void tick() {
    long ageNanos = now() - startedNanos;
    MembershipView view = membership.view();
    keeper.tick(view, ageNanos);
    updateState();
    removal.tick();
    // a node that was unreachable first learns whether it is still in the ring, and its hints valid
    if (!rings.isDeclaredLost()
        && !recovery.isChecking()
        && ageNanos >= node.settings().catchUpMillis() * NANOS_PER_MILLI) {
      data.hintDelivery.tick();
    }
    dropLeftovers();
    notifyCaughtUp(view);
  }

  /** Leads the plan that is under way, if that is this node's task. */
  void drivePlan() {
    driver.tick(now());
  }

  /** This node is about to stop. */
  void announceStop() {
    lifecycle.stop();
    updateState();
  }

  void refusesData(boolean refuses) {
    boolean isFull = lifecycle.refusesData(refuses, now());
    if (isFull != membership.view().self().isFull()) {
      membership.setFull(isFull);
    }
  }

  /** Other members had suspected this node, so it may have missed writes. */
  void wasSuspected() {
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
                topology != null && receiver.isComplete(topology),
                data.leases.isStoreStuck(),
                !node.world().store().isWritable(),
                recovery.isMerging()),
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
        && data.keyspace.isDeliveredBefore(topology.epoch())
        && node.world().hints().targets().stream()
            .map(NodeId::new)
            .noneMatch(target -> awaitsHints(topology, target))
        && !transfer.isUnderWay()) {
      receiver.hintsAreDelivered(topology);
    }
  }

  /**
   * A lost node takes none, and the plan that replaces it waits until the leftovers are dropped.
   */
  private static boolean awaitsHints(Topology topology, NodeId node) {
    Plan plan = topology.plan();
    return topology.contains(node) && (plan == null || !plan.gone().contains(node));
  }

  /** Whether slots move: replicas differ for that reason then. */
  boolean isMoving() {
    Topology topology = rings.topology();
    return transfer.isUnderWay() || (topology != null && topology.plan() != null);
  }

  private void topologyChanged(@Nullable Topology before, Topology after) {
    data.leases.ringChanged(
        slot ->
            before == null
                || !before.ring().preferenceList(slot).equals(after.ring().preferenceList(slot)));
    if (!rings.isDeclaredLost()) {
      if (before != null && !after.follows(before)) {
        changedWithoutPlan(before, after); // first: no row is dropped while it transfers them
      }
      receiver.follow(before, after);
    }
    if (before != null && after.follows(before)) {
      planWentOn(before, after);
    }
  }

  private void changedWithoutPlan(Topology before, Topology after) {
    transfer.ringChanged(before.ring(), after.ring());
    if (before.ring().contains(self)
        && after.ring().contains(self)
        && !before.ring().nodes().stream().allMatch(node -> after.ring().contains(node.id()))) {
      enter(lifecycle.nodeWasRemoved(membership.view().self().state(), now()));
    }
  }

  private void planWentOn(Topology before, Topology after) {
    if (!before.ring().hasSameSlotsAs(after.ring()) || before.isSwitching()) {
      node.state().newSlots().changed(before.origin(), before.target(), self);
    }
    if (before.contains(self) && !after.contains(self)) {
      LOG.info("this node is not in ring {} any more and can be stopped", after.epoch());
      // a node that was never in the ring gets no requests, and would be added again while it waits
      long answeredWithinMillis =
          before.origin().contains(self) ? node.settings().requests().requestTimeoutMillis() : 0;
      lifecycle.leave(now(), answeredWithinMillis * NANOS_PER_MILLI);
    }
  }

  /**
   * Notifies recovering members that this node has no hints for them. Only those that are in this
   * node's ring: before, it cannot know what it has to transfer to them.
   */
  private void notifyCaughtUp(MembershipView view) {
    Topology topology = rings.topology();
    if (topology == null || transfer.isUnderWay()) {
      return;
    }
    for (Member member : view.live()) {
      if (member.state() == MemberState.CATCHING_UP
          && topology.contains(member.id())
          && !member.id().equals(self)
          && !data.hintDelivery.keepsAnyFor(member.id())) {
        node.transport()
            .send(
                member.busAddress(),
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
