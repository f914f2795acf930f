package dev.rondo.cluster.node;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.Scheduler;
import dev.rondo.cluster.StateFile;
import dev.rondo.cluster.claim.ClaimService;
import dev.rondo.cluster.clock.ClockComparison;
import dev.rondo.cluster.clock.ClusterClock;
import dev.rondo.cluster.forward.ForwardHandler;
import dev.rondo.cluster.forward.Forwarder;
import dev.rondo.cluster.forward.PeerForwarder;
import dev.rondo.cluster.keyspace.Keyspace;
import dev.rondo.cluster.lease.CopyComparison;
import dev.rondo.cluster.lease.Leases;
import dev.rondo.cluster.membership.Member;
import dev.rondo.cluster.membership.MemberState;
import dev.rondo.cluster.membership.Membership;
import dev.rondo.cluster.membership.MembershipView;
import dev.rondo.cluster.movement.MoveProgress;
import dev.rondo.cluster.movement.SlotReceiver;
import dev.rondo.cluster.movement.SlotSender;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.peer.SlotLeases;
import dev.rondo.cluster.repair.AntiEntropy;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.replication.Hints;
import dev.rondo.cluster.replication.PeerCopies;
import dev.rondo.cluster.replication.RangeService;
import dev.rondo.cluster.replication.ReplicaService;
import dev.rondo.cluster.replication.UnconfirmedKeys;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.transport.ConnectionClass;
import dev.rondo.cluster.transport.Handlers;
import dev.rondo.cluster.transport.Inbox;
import dev.rondo.cluster.transport.Inbox.ReplyTo;
import dev.rondo.cluster.transport.Message;
import dev.rondo.cluster.transport.NodeAddress;
import dev.rondo.cluster.transport.Transport;
import dev.rondo.storage.hint.HintStore;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.Store;
import java.util.BitSet;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One member of a cluster. The same code runs in service and in the simulator: everything outside
 * is passed in. Thread-safe.
 */
public final class Node implements Inbox {
  private static final Logger LOG = LoggerFactory.getLogger(Node.class);
  private static final int REQUESTS_TICK_MILLIS = 10;
  private static final int TICK_MILLIS = 250;
  private static final int PLAN_TICK_MILLIS = 50;
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** After so many request timeouts, all earlier writes have arrived or became hints. */
  private static final int NEW_FOR_TIMEOUTS = 3;

  /** After this time, requests no longer wait for a node that is not live. */
  private static final int SHORT_ABSENCE_MILLIS = 5000;

  /** After so many rounds of gossip all members know a new ring. */
  private static final int ROUNDS_TO_ALL = 8;

  private final NodeSettings settings;
  private final NodeId self;
  private final World world;
  private final Replica local;
  private final RelayingTransport transport;
  private final Requests requests;
  private final Detours detours;
  private final RelayService relays;
  private final RingHolder rings;
  private final Membership membership;
  private final NodeState state;
  private final ReplicaService service;
  private final RangeService ranges;
  private final PeerForwarder forwarder;
  private final Leases leases;
  private final CopyComparison copies;
  private final UnconfirmedKeys unconfirmed;
  private final ReplicatedKeyspace coordinator;
  private final HintDelivery replay;
  private final Transfer transfer;
  private final RingKeeper keeper;
  private final MemberLifecycle lifecycle;
  private final NodeRemoval forgetting;
  private final RingAdmin admin;
  private final PlanDriver driver;
  private final SlotReceiver receiver;
  private final SlotSender sender;
  private final NewSlots newSlots;
  private final AntiEntropy repair;
  private final ClockComparison clocks;
  private final Handlers<Message, NodeId, ReplyTo> handlers;
  private final long startedNanos;
  private volatile boolean stopped;

  /**
   * What a node uses.
   *
   * @param transport sends messages; delivers to this node
   * @param scheduler runs the node's timers
   * @param nanoClock never goes back
   * @param clock the time that the node uses; set with the help of the others
   * @param random for gossip; used by one thread at a time
   * @param store this node's rows
   * @param hints this node's hints, committed together with the rows
   * @param ringFile stores the ring
   * @param takenFile stores which slots the plan under way has fetched
   * @param leftoversFile stores which lost slots still have rows
   */
  public record World(
      Transport transport,
      Scheduler scheduler,
      LongSupplier nanoClock,
      ClusterClock clock,
      RandomGenerator random,
      Store store,
      HintStore hints,
      StateFile ringFile,
      StateFile takenFile,
      StateFile leftoversFile) {}

  /**
   * @param member this node with a new incarnation; its state is ignored, because it follows from
   *     the saved ring
   * @param seeds addresses of other nodes; may include this node
   * @param local this node's copies, which keep tombstones
   * @param forwards runs commands of other nodes' clients
   */
  public Node(
      NodeSettings settings,
      Member member,
      List<NodeAddress> seeds,
      Replica local,
      ForwardHandler forwards,
      World world) {
    this.settings = settings;
    this.self = member.id();
    this.world = world;
    this.startedNanos = world.nanoClock().getAsLong();
    this.transport = new RelayingTransport(self, world.transport(), world.nanoClock());
    this.requests = new Requests(transport, world.nanoClock(), settings.coordinator().inFlight());
    this.detours = new Detours(self, transport, requests);
    this.rings = new RingHolder(self, world.ringFile());
    Ring saved = rings.ring();
    boolean inRing = saved != null && saved.contains(self);
    this.membership =
        new Membership(
            settings.membership(),
            member.withState(inRing ? MemberState.CATCHING_UP : MemberState.JOINING),
            seeds,
            world.transport(),
            world.scheduler(),
            world.nanoClock(),
            world.random(),
            rings);
    this.newSlots =
        new NewSlots(
            world.nanoClock(),
            NEW_FOR_TIMEOUTS * settings.coordinator().requestTimeoutMillis() * NANOS_PER_MILLI);
    UnreachableNodes absences =
        new UnreachableNodes(world.nanoClock(), SHORT_ABSENCE_MILLIS * NANOS_PER_MILLI);
    membership.addListener(absences);
    this.state = new NodeState(self, rings, membership, newSlots, absences);
    this.relays = new RelayService(state, requests, transport, this);
    for (int database = 0; database < settings.databases(); database++) {
      // every replica would drop a write whose number is lower than the last flush
      local.observe(world.store().flushedUpTo(database));
    }
    this.clocks =
        new ClockComparison(
            self,
            world.clock(),
            local,
            requests,
            world.nanoClock(),
            membership::view,
            this::ringMembers);
    state.isReady(clocks::isReady);
    this.forwarder =
        new PeerForwarder(
            state, requests, withClaims(forwards), settings.coordinator().requestTimeoutMillis());
    Hints hints = (target, key, row) -> world.hints().add(target.actor(), key, row);
    this.unconfirmed = new UnconfirmedKeys(local, SlotLeases.NONE);
    this.leases =
        new Leases(
            state,
            requests,
            local,
            world.store(),
            world.clock(),
            world.nanoClock(),
            () -> membership.view().self().incarnation(),
            this::slotsInUse);
    unconfirmed.leases(leases);
    state.leases(leases);
    this.copies = new CopyComparison(state, leases, requests, world.store(), world.nanoClock());
    this.coordinator =
        new ReplicatedKeyspace(
            state,
            local,
            requests,
            forwarder,
            hints,
            settings.coordinator(),
            settings.replicas(),
            leases,
            unconfirmed);
    this.local = local;
    local.others(
        new PeerCopies(state, local, requests, settings.coordinator().requestTimeoutMillis()));
    this.replay =
        new HintDelivery(
            state, local, world.hints(), requests, settings.coordinator().requestTimeoutMillis());
    this.transfer =
        new Transfer(
            self,
            world.store(),
            world.hints(),
            world.scheduler(),
            settings.databases(),
            ROUNDS_TO_ALL * settings.membership().intervalMillis());
    this.receiver =
        new SlotReceiver(
            new SlotReceiver.Dependencies(
                state,
                world.store(),
                local,
                requests,
                world.scheduler(),
                world.takenFile(),
                world.leftoversFile(),
                settings.moveBytesPerSecond()));
    state.beingCleared(receiver::isBeingCleared);
    this.service =
        new ReplicaService(
            state, local, requests, hints, receiver::writtenEarly, leases, unconfirmed);
    this.ranges = new RangeService(local, world.nanoClock());
    this.sender = new SlotSender(world.store(), local);
    Plans plans = new Plans(self, rings);
    this.driver =
        new PlanDriver(
            self,
            rings,
            membership,
            state,
            requests,
            plans,
            new Readiness(membership, coordinator, replay, receiver)::isReady,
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
    this.forgetting = new NodeRemoval(membership, rings, keeper, world.hints());
    this.admin = new RingAdmin(membership, rings, plans, forgetting);
    this.repair =
        new AntiEntropy(
            state,
            world.store(),
            world.hints(),
            local,
            requests,
            world.scheduler(),
            world.nanoClock(),
            settings.repair(),
            this::ringMembers,
            this::isMoving);
    this.lifecycle =
        new MemberLifecycle(
            settings.catchUpMillis() * NANOS_PER_MILLI,
            NANOS_PER_MILLI * ROUNDS_TO_ALL * settings.membership().intervalMillis(),
            startedNanos);
    this.handlers = handlers();
  }

  private ForwardHandler withClaims(ForwardHandler commands) {
    return (request, timeoutMillis, lateMillis, done) -> {
      if (ClaimService.isRequest(request)) {
        coordinator.claims().answer(request, done);
      } else {
        commands.run(request, timeoutMillis, lateMillis, done);
      }
    };
  }

  /** The slots with open writes or claims, whose leases this node must not return. */
  private BitSet slotsInUse() {
    BitSet slots = unconfirmed.slotsBeingWritten();
    coordinator.claims().addClaimedSlots(slots);
    return slots;
  }

  /** Starts to take part. The transport must be started. */
  public void start() {
    Topology saved = rings.topology();
    if (saved != null) {
      receiver.follow(null, saved);
    }
    rings.addListener(this::topologyChanged);
    membership.addListener(this::viewChanged);
    membership.addListener(new StatusLog());
    membership.start();
    clocks.tick();
    every(
        REQUESTS_TICK_MILLIS,
        () -> {
          clocks.watchForJumps();
          leases.tick();
          copies.tick();
          unconfirmed.tick(world.nanoClock().getAsLong());
          service.tick(world.nanoClock().getAsLong());
          coordinator.tick(world.nanoClock().getAsLong());
          requests.tick();
        });
    every(TICK_MILLIS, this::tick);
    every(Detours.TICK_MILLIS, () -> detours.tick(membership.view()));
    every(PLAN_TICK_MILLIS, () -> driver.tick(world.nanoClock().getAsLong()));
  }

  /**
   * Whether this node can serve every key: it has the ring and the time, and a majority of each
   * slot's replicas is live.
   */
  public boolean canServe() {
    return state.isReady()
        && IntStream.range(0, Slots.COUNT)
            .mapToObj(state::replicas)
            .allMatch(replicas -> 2 * state.live(replicas).size() > replicas.size());
  }

  /** Notifies the members that this node should get no more clients and slots. It serves on. */
  public void announceStop() {
    lifecycle.stop();
    updateState(world.nanoClock().getAsLong());
  }

  /** Sets this node's {@link Member#sentinelPort}. */
  public void offerSentinelPort(int port) {
    membership.setSentinelPort(port);
  }

  /**
   * Passes this node's slots to other replicas and finishes the requests of other nodes, so that
   * {@link #stop} fails none of them; see {@link PlannedStop}.
   *
   * @param done runs after a second, and after a request timeout more at the latest
   */
  public void handOver(Runnable done) {
    announceStop();
    boolean isAlone = membership.view().live().size() <= 1;
    new PlannedStop(
            world.scheduler(), forwarder, () -> coordinator.isDeliveredBefore(Long.MAX_VALUE), done)
        .begin(
            isAlone ? 0 : (long) ROUNDS_TO_ALL * settings.membership().intervalMillis(),
            settings.coordinator().requestTimeoutMillis());
  }

  /** Returns leases, and stops timers and gossip. Open requests end at their deadline or never. */
  public void stop() {
    leases.stop();
    stopped = true;
    membership.stop();
  }

  /** Runs a task repeatedly until the node stops, the first time after one period. */
  private void every(int periodMillis, Runnable task) {
    var unused =
        world
            .scheduler()
            .schedule(
                periodMillis,
                () -> {
                  if (!stopped) {
                    every(periodMillis, task);
                    task.run();
                  }
                });
  }

  private void tick() {
    long now = world.nanoClock().getAsLong();
    clocks.tick();
    MembershipView view = membership.view();
    keeper.tick(view, now - startedNanos);
    updateState(now);
    forgetting.tick();
    // a node that was unreachable first learns whether it is still in the ring
    if (!rings.isDeclaredLost()
        && now - startedNanos >= settings.catchUpMillis() * NANOS_PER_MILLI) {
      replay.tick();
    }
    dropLeftovers();
    local.recoverLostRows();
    repair.tick();
    notifyCaughtUp(view);
    ranges.tick();
  }

  private void updateState(long nowNanos) {
    MembershipView view = membership.view();
    Topology topology = rings.topology(); // before the flags, which may only be newer
    enter(
        lifecycle.next(
            new MemberLifecycle.Situation(
                view,
                topology,
                rings.isDeclaredLost(),
                rings.isDismissed(),
                receiver.isComplete(),
                leases.isStoreStuck()),
            nowNanos));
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
        && coordinator.isDeliveredBefore(topology.epoch())
        && world.hints().targets().stream().map(NodeId::new).noneMatch(topology::contains)
        && !transfer.isUnderWay()) {
      receiver.hintsAreDelivered(topology);
    }
  }

  /** Whether slots move: replicas differ for that reason then. */
  private boolean isMoving() {
    Topology topology = rings.topology();
    return transfer.isUnderWay() || (topology != null && topology.plan() != null);
  }

  /** All nodes that may coordinate writes. */
  private List<NodeId> ringMembers() {
    Topology topology = rings.topology();
    if (topology == null) {
      return List.of();
    }
    return Stream.concat(topology.ring().nodes().stream(), topology.target().nodes().stream())
        .map(RingNode::id)
        .distinct()
        .toList();
  }

  private void topologyChanged(@Nullable Topology before, Topology after) {
    leases.ringChanged(
        slot ->
            before == null
                || !before.ring().preferenceList(slot).equals(after.ring().preferenceList(slot)));
    if (!rings.isDeclaredLost()) {
      receiver.follow(before, after);
    }
    if (before == null) {
      return;
    }
    if (after.follows(before)) {
      planWentOn(before, after);
      return;
    }
    if (rings.isDeclaredLost()) {
      return;
    }
    transfer.ringChanged(before.ring(), after.ring());
    if (before.ring().contains(self)
        && after.ring().contains(self)
        && !before.ring().nodes().stream().allMatch(node -> after.ring().contains(node.id()))) {
      enter(
          lifecycle.nodeWasRemoved(
              membership.view().self().state(), world.nanoClock().getAsLong()));
    }
  }

  private void planWentOn(Topology before, Topology after) {
    if (!before.ring().hasSameSlotsAs(after.ring()) || before.isSwitching()) {
      newSlots.changed(before.origin(), before.target(), self);
    }
    if (before.contains(self) && !after.contains(self)) {
      LOG.info("this node is not in ring {} any more and can be stopped", after.epoch());
      // a node that was never in the ring gets no requests, and would be added again while it waits
      long answeredWithinMillis =
          before.origin().contains(self) ? settings.coordinator().requestTimeoutMillis() : 0;
      lifecycle.leave(world.nanoClock().getAsLong(), answeredWithinMillis * NANOS_PER_MILLI);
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
          && !replay.keepsAnyFor(member.id())) {
        transport.send(
            member.busAddress(),
            ConnectionClass.GOSSIP,
            new Message.HintsDelivered(member.incarnation()));
      }
    }
  }

  private void viewChanged(MembershipView before, MembershipView after) {
    leases.membersChanged();
    if (after.self().incarnation() != before.self().incarnation()) {
      enter(lifecycle.refuted(after.self().state(), world.nanoClock().getAsLong()));
    }
    for (Member member : before.live()) {
      Member now = after.member(member.id());
      boolean restarted = now != null && now.isRestartOf(member);
      if (restarted || !after.isLive(member.id())) {
        // requests to a suspect should go to another node; and writes under way to a former run
        // must become hints before the new run learns that it has everything
        endRequests(member.id());
        world.transport().reset(member.busAddress());
      }
    }
    for (Member member : after.live()) {
      if (!before.isLive(member.id())) {
        world.transport().connect(member.busAddress());
        clocks.met(member);
      }
    }
  }

  // Messages of other nodes.

  @Override
  public void receive(NodeId from, Message message, ReplyTo replyTo) {
    if (membership.refuses(from) && !(message instanceof Message.Gossip)) {
      LOG.debug("dropped a message of node {}, which is too old", from);
    } else {
      handlers.handle(from, message, replyTo);
    }
  }

  private Handlers<Message, NodeId, ReplyTo> handlers() {
    Handlers<Message, NodeId, ReplyTo> table = new Handlers<>(Message.class);
    repair.addHandlers(table);
    return table
        .on(Message.Gossip.class, (from, gossip, replyTo) -> membership.receive(from, gossip))
        .on(Message.Read.class, (from, read, replyTo) -> service.read(read, replyTo))
        .on(Message.ReadChanges.class, (from, read, replyTo) -> service.readChanges(read, replyTo))
        .on(Message.ReadRanges.class, this::readRanges)
        .on(Message.Write.class, service::write)
        .on(Message.WriteAll.class, service::writeAll)
        .on(Message.Forward.class, forwarder::run)
        .on(Message.TopologyUpdate.class, (from, ring, replyTo) -> replyTo.send(driver.adopt(ring)))
        .on(Message.FetchRows.class, (from, pull, replyTo) -> sender.pull(pull, replyTo))
        .on(Message.LeaseRequest.class, leases::answer)
        .on(Message.Clock.class, (from, question, replyTo) -> clocks.answer(question, replyTo))
        .on(Message.HintsDelivered.class, (from, notice, replyTo) -> hintsDelivered(from, notice))
        .on(Message.Relay.class, (from, relay, replyTo) -> relays.receive(relay, replyTo))
        .on(Message.RelayReply.class, (from, reply, replyTo) -> relays.replied(from, reply))
        .on(Message.Reply.class, (from, reply, replyTo) -> replied(from, reply))
        .complete();
  }

  private void readRanges(NodeId from, Message.ReadRanges read, ReplyTo replyTo) {
    if (!coordinator.cloneDelivery().answer(read, replyTo)) {
      ranges.answer(from, read, replyTo);
    }
  }

  private void hintsDelivered(NodeId from, Message.HintsDelivered notice) {
    if (notice.incarnation() == membership.view().self().incarnation()) {
      lifecycle.delivered(from, world.nanoClock().getAsLong());
    }
  }

  private void replied(NodeId from, Message.Reply reply) {
    transport.answered(from, from);
    requests.replied(from, reply);
  }

  @Override
  public void disconnected(NodeId node, NodeAddress address) {
    membership.disconnected(node);
    endRequests(node);
  }

  /** Fails the requests to a node, and those that it relays. */
  private void endRequests(NodeId node) {
    requests.disconnected(node);
    transport.relayedBy(node).forEach(requests::disconnected);
  }

  @Override
  public void unsent(long id) {
    requests.unsent(id);
  }

  @Override
  public void abandoned(NodeId node, long lastId) {
    requests.abandoned(node, lastId);
    transport.relayedBy(node).forEach(other -> requests.abandoned(other, lastId));
  }

  // Used by the server module.

  /** Changes the ring at an operator's command. */
  public RingAdmin admin() {
    return admin;
  }

  /** The ring with the plan that changes it; null before this node has one. */
  public @Nullable Topology topology() {
    return rings.topology();
  }

  /** How far this node has fetched its new slots. */
  public MoveProgress moveProgress() {
    return receiver.progress();
  }

  /** Compares and repairs replicas. */
  public AntiEntropy repair() {
    return repair;
  }

  /** The leases that this node holds and grants. */
  public Leases leases() {
    return leases;
  }

  /** The clocks of all machines. */
  public ClockComparison clocks() {
    return clocks;
  }

  /** Sends clients' commands to other nodes. */
  public Forwarder forwarder() {
    return forwarder;
  }

  /** All keys of the cluster. */
  public Keyspace keyspace() {
    return coordinator;
  }

  /** The replicas of each slot, and which nodes can be reached. */
  public ClusterState state() {
    return state;
  }

  /** The members as this node sees them now. */
  public MembershipView members() {
    return membership.view();
  }

  /** The ring; null before this node has one. */
  public @Nullable Ring ring() {
    return rings.ring();
  }

  /** The number of hints for a node. */
  public long hintsFor(NodeId node) {
    return world.hints().count(node.actor());
  }
}
