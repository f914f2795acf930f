package dev.rondo.cluster.node;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.QuickTimer;
import dev.rondo.cluster.Scheduler;
import dev.rondo.cluster.StateFile;
import dev.rondo.cluster.Timers;
import dev.rondo.cluster.antientropy.AntiEntropy;
import dev.rondo.cluster.antientropy.Bandwidth;
import dev.rondo.cluster.antientropy.SlotSync;
import dev.rondo.cluster.flush.FlushMember;
import dev.rondo.cluster.forward.ForwardHandler;
import dev.rondo.cluster.forward.Forwarder;
import dev.rondo.cluster.gossip.Member;
import dev.rondo.cluster.gossip.MemberState;
import dev.rondo.cluster.gossip.Membership;
import dev.rondo.cluster.gossip.MembershipView;
import dev.rondo.cluster.gossip.StatusLog;
import dev.rondo.cluster.gossip.UnreachableNodes;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.lease.Leases;
import dev.rondo.cluster.lifecycle.PlannedStop;
import dev.rondo.cluster.movement.MoveProgress;
import dev.rondo.cluster.movement.SlotReceiver;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.recovery.Gate;
import dev.rondo.cluster.recovery.Recovery;
import dev.rondo.cluster.recovery.TwinCheck;
import dev.rondo.cluster.region.Region;
import dev.rondo.cluster.region.RegionProgress;
import dev.rondo.cluster.region.Regions;
import dev.rondo.cluster.region.ScopedKeyspace;
import dev.rondo.cluster.relay.RelayRoutes;
import dev.rondo.cluster.relay.RelayService;
import dev.rondo.cluster.relay.RelayingTransport;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.ringchange.ClusterAdmission;
import dev.rondo.cluster.ringchange.NewSlots;
import dev.rondo.cluster.ringchange.RingAdmin;
import dev.rondo.cluster.ringchange.RingHolder;
import dev.rondo.cluster.share.DelayProbe;
import dev.rondo.cluster.share.ShareKeeper;
import dev.rondo.cluster.time.ClockComparison;
import dev.rondo.cluster.time.ClusterClock;
import dev.rondo.cluster.time.HybridTime;
import dev.rondo.cluster.transport.Handlers;
import dev.rondo.cluster.transport.Inbox;
import dev.rondo.cluster.transport.Inbox.ReplyTo;
import dev.rondo.cluster.transport.Iterations;
import dev.rondo.cluster.transport.Message;
import dev.rondo.cluster.transport.NodeAddress;
import dev.rondo.cluster.transport.Transport;
import dev.rondo.cluster.transport.WriteMessages;
import dev.rondo.cluster.undo.FlushUndo;
import dev.rondo.storage.store.HintStore;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.version.HybridInstant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One member of a cluster. The same code runs in service and in the simulator: everything outside
 * is passed in. Thread-safe.
 */
public final class Node implements Inbox {
  private static final Logger LOG = LoggerFactory.getLogger(Node.class);

  private static final int TICK_MILLIS = 250;
  private static final int SHORT_TICK_MILLIS = 50;
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** After so many request timeouts, all earlier writes have arrived or became hints. */
  private static final int NEW_FOR_TIMEOUTS = 3;

  /** After this time, requests no longer wait for a node that is not live. */
  private static final int SHORT_ABSENCE_MILLIS = 5000;

  private final NodeSettings settings;
  private final World world;
  private final QuickTimer quickTimer;
  private final Replica local;
  private final RelayingTransport transport;
  private final Requests requests;
  private final Timers timers;
  private final RelayRoutes relayRoutes;
  private final RingHolder rings;
  private final Membership membership;
  private final NodeState state;
  private final ClusterAdmission admission;
  private final ShareKeeper shares;
  private final SlotReceiver receiver;
  private final ClockComparison clocks;
  private final HybridTime hybridTime;
  private final DataPath data;
  private final RingPart ringPart;
  private final AntiEntropy repair;
  private final Recovery recovery;
  private final RegionProgress progress;
  private final CompletableFuture<NodeAddress> twin = new CompletableFuture<>();
  private final Handlers<Message, NodeId, ReplyTo> handlers;
  private volatile boolean stopped;

  /** Whether this node may take part: see {@link TwinCheck}. */
  private volatile boolean hasBegun;

  /** What the {@link DataPath} and the {@link RingPart} share. */
  record Core(
      NodeSettings settings,
      World world,
      Replica local,
      Transport transport,
      Requests requests,
      Timers timers,
      HybridTime hybridTime,
      RingHolder rings,
      Membership membership,
      NodeState state,
      SlotReceiver receiver) {}

  /**
   * What a node uses.
   *
   * @param transport sends messages; delivers to this node
   * @param iterations of the event loops on which the transport delivers
   * @param scheduler runs the node's timers
   * @param nanoClock never goes back
   * @param clock the time that the node uses; set with the help of the others
   * @param random for gossip; used by one thread at a time
   * @param store this node's rows
   * @param hints this node's hints, committed together with the rows
   * @param ringFile stores the ring
   * @param takenFile stores which slots the plan in progress has fetched
   * @param leftoversFile stores which lost slots still have rows
   * @param rollbackCountersFile stores what exposes an old copy of the disk
   * @param mergeFile stores which rows are still to be handed over to another cluster
   * @param clockFile stores an upper bound of hybrid time
   * @param flushFile stores whether a flush may be unfinished
   * @param flushRingsFile stores the former rings of retained flushes
   * @param eventLoops those of the iterations, whose delay is measured
   */
  public record World(
      Transport transport,
      Iterations iterations,
      Scheduler scheduler,
      LongSupplier nanoClock,
      ClusterClock clock,
      RandomGenerator random,
      Store store,
      HintStore hints,
      StateFile ringFile,
      StateFile takenFile,
      StateFile leftoversFile,
      StateFile rollbackCountersFile,
      StateFile mergeFile,
      StateFile clockFile,
      StateFile flushFile,
      StateFile flushRingsFile,
      List<Executor> eventLoops) {}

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
    NodeId self = member.id();
    this.world = world;
    this.local = local;
    this.hybridTime =
        HybridTime.drive(
            local.hybridClock(),
            world.clock(),
            world.nanoClock(),
            world.clockFile(),
            world.store());
    this.transport = new RelayingTransport(self, world.transport(), world.nanoClock());
    this.rings = new RingHolder(self, world.ringFile());
    rings.upgradesFormatWith(world.store()::upgradeFormat);
    Ring saved = rings.ring();
    boolean inRing = saved != null && saved.contains(self);
    this.membership =
        new Membership(
            settings.membership(),
            placedAsIn(saved, member)
                .withState(inRing ? MemberState.CATCHING_UP : MemberState.JOINING)
                .withShare(settings.shares().firstShare(), 0),
            seeds,
            world.transport(),
            world.scheduler(),
            world.nanoClock(),
            world.random(),
            rings);
    NewSlots newSlots =
        new NewSlots(
            world.nanoClock(),
            NEW_FOR_TIMEOUTS * settings.requests().requestTimeoutMillis() * NANOS_PER_MILLI);
    UnreachableNodes absences =
        new UnreachableNodes(world.nanoClock(), SHORT_ABSENCE_MILLIS * NANOS_PER_MILLI);
    membership.addListener(absences);

    this.quickTimer = new QuickTimer(world.scheduler(), this::tickRequests);
    this.requests =
        new Requests(
            transport, world.nanoClock(), settings.requests().inFlight(), quickTimer::keepRunning);
    this.timers = new Timers(world.nanoClock(), quickTimer::keepRunning);
    DelayProbe delays = new DelayProbe(timers, world.eventLoops(), world.store());
    this.state = new NodeState(self, rings, membership, newSlots, absences, delays);
    local.notesDeletions(state::isProvisional);
    this.shares = new ShareKeeper(settings.shares(), membership, delays, this::isInRing);
    this.relayRoutes = new RelayRoutes(self, transport, requests, timers);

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
            timers,
            world.nanoClock(),
            membership::view,
            rings::members,
            () -> state().replicas(0).size());
    this.admission = new ClusterAdmission(rings, membership);
    rings.beforeAnotherCluster((before, after) -> clocks.leaveCluster());
    beforeJoining(ring -> hybridTime.join(ring.identity().bootstrapMillis()));
    state.isReady(clocks::isReady);
    SlotSync sync =
        new SlotSync(state, local, requests, timers, world.scheduler(), settings.repair());
    this.receiver =
        new SlotReceiver(
            new SlotReceiver.Dependencies(
                state,
                world.store(),
                local,
                sync,
                requests,
                timers,
                world.scheduler(),
                world.takenFile(),
                world.leftoversFile(),
                settings.moveBytesPerSecond()));
    state.beingCleared(receiver::isBeingCleared);
    Core core =
        new Core(
            settings,
            world,
            local,
            transport,
            requests,
            timers,
            hybridTime,
            rings,
            membership,
            state,
            receiver);
    this.data = new DataPath(core, forwards, this::isMoving);
    this.recovery =
        new Recovery(
            new Recovery.Dependencies(
                state,
                local,
                world.hints(),
                requests,
                timers,
                world.scheduler(),
                rings::survivors,
                world.rollbackCountersFile(),
                sync,
                settings.databases(),
                settings.requests().requestTimeoutMillis()));
    state.isRecovering(recovery::isRecovering);
    rings.beforeSubstituting(recovery::beginAsSubstitute);
    state.ofRegion().isRecovering(recovery::isRecoveringInRegion);
    this.progress =
        new RegionProgress(
            new RegionProgress.Dependencies(
                state.ofRegion(),
                requests,
                timers,
                data.streams,
                sync,
                new Bandwidth(
                    settings::moveBytesPerSecond,
                    TICK_MILLIS,
                    world.nanoClock(),
                    world.scheduler()),
                recovery::isMerging,
                member.incarnation()));
    state.ofRegion().isServing(progress::isServing);
    state.recoversGlobally(progress::recoversGlobally);

    this.repair =
        new AntiEntropy(
            state,
            world.store(),
            world.hints(),
            local,
            requests,
            timers,
            world.scheduler(),
            world.nanoClock(),
            settings.repair(),
            settings.databases(),
            rings::members,
            this::isMoving,
            data.keyspace::offersClone,
            data.keyspace::resolve);
    this.ringPart = new RingPart(core, data, recovery, clocks, repair, seeds);
    rings.addListener((before, after) -> clocks.ringChanged());
    this.handlers = handlers();
  }

  /**
   * Adds a listener for the ring of a cluster that was bootstrapped without this node. It is called
   * before the node enters that cluster, and again if the node stops before it has saved the ring.
   */
  public void beforeJoining(Consumer<Ring> listener) {
    rings.beforeAnotherCluster(
        (before, after) -> {
          if (before != null || !after.ring().contains(state().self())) {
            listener.accept(after.ring());
          }
        });
  }

  /** Adds a task that runs when a new ring is in use, and the members are those of its cluster. */
  public void afterRingChange(Runnable task) {
    rings.addListener((before, after) -> task.run());
  }

  /** Replicas follow from the ring's data centres, so gossip must not name another. */
  private static Member placedAsIn(@Nullable Ring ring, Member member) {
    String placed =
        Optional.ofNullable(ring)
            .flatMap(saved -> saved.node(member.id()))
            .map(RingNode::dataCentre)
            .orElse(member.dataCentre());
    if (!placed.equals(member.dataCentre())) {
      LOG.error(
          "data-centre '{}' is ignored, because this node joined in '{}'. To move it, decommission it and let it join with an empty directory",
          member.dataCentre(),
          placed);
    }
    return member.in(placed);
  }

  private boolean isInRing() {
    Ring ring = rings.ring();
    return ring != null && ring.contains(state.self());
  }

  private boolean isMoving() {
    return ringPart.member.isMoving();
  }

  /** Starts to take part, unless a {@link #twin} runs. The transport must be started. */
  public void start() {
    NodeAddress former = recovery.formerAddress();
    if (former == null || former.equals(membership.view().self().busAddress())) {
      begin();
      return;
    }
    new TwinCheck(state.self(), world.transport(), requests, timers, world.scheduler())
        .run(
            former,
            isThere -> {
              if (isThere) {
                giveWay(former);
              } else {
                world.transport().forget(former);
                var unused = world.scheduler().schedule(0, this::begin);
              }
            });
  }

  /**
   * Completes with the address of another process that had this node's id first, because one
   * directory is a copy of the other. This node takes no part from then on, and should be stopped.
   */
  public CompletionStage<NodeAddress> twin() {
    return twin;
  }

  private void giveWay(NodeAddress other) {
    hasBegun = false;
    stopped = true;
    membership.stop();
    twin.complete(other);
  }

  private void begin() {
    hasBegun = true;
    ringPart.member.start();
    recovery.start(membership.view().self().busAddress());
    membership.addListener(this::viewChanged);
    membership.addListener(new StatusLog());
    membership.start();
    clocks.tick();
    every(
        SHORT_TICK_MILLIS,
        () -> {
          tickRequests();
          ringPart.driver.tick();
        });
    every(TICK_MILLIS, this::tick);
    every(DelayProbe.TICK_MILLIS, shares::tick);
    every(RelayRoutes.TICK_MILLIS, () -> relayRoutes.tick(membership.view()));
  }

  /** Notifies the members that this node should get no more clients and slots. It serves on. */
  public void announceStop() {
    drainLeases(() -> {});
  }

  private void drainLeases(Runnable then) {
    Runnable drained =
        () -> {
          ringPart.member.announceStop();
          then.run();
        };
    if (hasBegun) {
      shares.drain(drained);
    } else {
      drained.run();
    }
  }

  /**
   * Whether this node refuses new data because of their limit; to be called several times a second.
   */
  public void refusesData(boolean refuses) {
    ringPart.member.refusesData(refuses);
  }

  /** Sets this node's {@link Member#sentinelPort}. */
  public void offerSentinelPort(int port) {
    membership.setSentinelPort(port);
  }

  /**
   * Passes this node's slots to other replicas and finishes the requests of other nodes, so that
   * {@link #stop} fails none of them; see {@link PlannedStop}.
   *
   * @param done runs after two seconds, and after a request timeout more at the latest
   */
  public void handOver(Runnable done) {
    drainLeases(() -> finishRequests(done));
  }

  private void finishRequests(Runnable done) {
    boolean isAlone = membership.view().live().size() <= 1;
    new PlannedStop(
            world.scheduler(),
            data.forwarded,
            () -> data.keyspace.isDeliveredBefore(Long.MAX_VALUE),
            done)
        .begin(isAlone ? 0 : settings.spreadMillis(), settings.requests().requestTimeoutMillis());
  }

  /** Returns leases, and stops timers and gossip. Open requests end at their deadline or never. */
  public void stop() {
    data.cluster.leases.stop();
    data.region.leases.stop();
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

  private void tickRequests() {
    if (!stopped) {
      clocks.watchForJumps();
      hybridTime.tick(clocks.isReady());
      data.tick(world.nanoClock().getAsLong());
      timers.tick();
      requests.tick();
    }
  }

  private void tick() {
    NodeAddress older = membership.olderTwin();
    if (older != null) {
      giveWay(older);
      return;
    }
    admission.tick();
    clocks.tick();
    recovery.tick();
    progress.tick();
    ringPart.member.tick();
    local.recoverLostRows();
    repair.tick();
    data.expire();
  }

  private void viewChanged(MembershipView before, MembershipView after) {
    data.cluster.leases.membersChanged();
    data.region.leases.membersChanged();
    quickTimer.keepRunning(); // for the next round of leases
    // after a partition of the WAN, a region's leases stay where they are
    if (after.self().incarnation() != before.self().incarnation()
        && !(regions().exist() && membership.wasSuspectedFromAfar())) {
      ringPart.member.wasSuspected();
    }
    for (Member member : before.live()) {
      Member now = after.member(member.id());
      boolean restarted = now != null && now.isRestartOf(member);
      if (restarted || !after.isLive(member.id())) {
        // requests to a suspect should go to another node; and writes in flight to a former run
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
    if (!before.liveOthers().equals(after.liveOthers())) {
      recovery.tick();
    }
  }

  // Messages of other nodes.

  @Override
  public void receive(NodeId from, Message message, ReplyTo replyTo) {
    if (!hasBegun) {
      LOG.debug("dropped a message of node {}: this node takes no part", from);
    } else if (!admission.accepts(from, message)) {
      LOG.debug("dropped a message of node {}, which is not admitted", from);
    } else if (message instanceof Message.Request request
        && (Gate.stops(recovery, request) || rings.isFenced(from, request))) {
      replyTo.send(new WriteMessages.WriteReply(request.id(), Message.Status.NOT_READY));
    } else {
      handlers.handle(from, message, replyTo);
    }
  }

  private Handlers<Message, NodeId, ReplyTo> handlers() {
    Handlers<Message, NodeId, ReplyTo> table = new Handlers<>(Message.class);
    RelayService relays = new RelayService(state, requests, timers, transport, this);
    data.addHandlers(table);
    ringPart.addHandlers(table);
    repair.addHandlers(table);
    membership.addHandlers(table);
    clocks.addHandlers(table);
    recovery.addHandlers(table);
    progress.addHandlers(table);
    relays.addHandlers(table);
    return table.on(Message.Reply.class, (from, reply, replyTo) -> replied(from, reply)).complete();
  }

  private void replied(NodeId from, Message.Reply reply) {
    transport.answered(from, from);
    requests.replied(from, reply);
  }

  @Override
  public void disconnected(NodeId node, NodeAddress address) {
    Member member = membership.view().member(node);
    if (member == null || member.busAddress().equals(address)) { // not a twin that gives way
      membership.disconnected(node);
      endRequests(node);
    }
  }

  /** Fails the requests to a node, and those that it relays. */
  private void endRequests(NodeId node) {
    requests.disconnected(node);
    transport.forEachRelayedBy(node, requests::abandoned);
  }

  @Override
  public void unsent(long id) {
    requests.unsent(id);
  }

  @Override
  public void abandoned(NodeId node, long lastId) {
    requests.abandoned(node, lastId);
    transport.forEachRelayedBy(
        node, (other, last) -> requests.abandoned(other, Math.min(last, lastId)));
  }

  // Used by the server module.

  /** Changes the ring at an operator's command. */
  public RingAdmin admin() {
    return ringPart.admin;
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

  /** Whether this node's copy counts after a loss of writes. */
  public Recovery recovery() {
    return recovery;
  }

  /** The leases that this node holds and grants. */
  public Leases leases() {
    return data.cluster.leases;
  }

  /** The same in the scope of a level. */
  public Leases leases(Level level) {
    return state.scopeOf(level).region() == 0 ? data.cluster.leases : data.region.leases;
  }

  /** The regions of the ring. */
  public Regions regions() {
    return state.regions();
  }

  /** How far this region is behind the others. */
  public RegionProgress regionProgress() {
    return progress;
  }

  /** The share of its leases that this node accepts. */
  public ShareKeeper shares() {
    return shares;
  }

  /** See {@link Requests#roundTripNanos}. */
  public long roundTripNanos(NodeId node) {
    return requests.roundTripNanos(node);
  }

  /** Empties databases on all members. */
  public FlushMember flushes() {
    return data.flushes;
  }

  /** Undoes flushes. */
  public FlushUndo undo() {
    return data.undo;
  }

  /** The present hybrid time. */
  public HybridInstant hybridTime() {
    return local.hybridClock().now();
  }

  /** The clocks of all machines. */
  public ClockComparison clocks() {
    return clocks;
  }

  /** Sends clients' commands to other nodes. */
  public Forwarder forwarder() {
    return data.forwarder;
  }

  /** All keys of the cluster. */
  public ScopedKeyspace keyspace() {
    return data.keyspace;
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

  /** The number of hints for a node, with those for its whole region. */
  public long hintsFor(NodeId node) {
    Region region = regions().find(each -> each.nodes().contains(node));
    return world.hints().count(node.actor())
        + (region == null ? 0 : world.hints().count(region.hintTarget().actor()));
  }
}
