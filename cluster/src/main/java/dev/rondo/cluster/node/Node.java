package dev.rondo.cluster.node;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.flush.FlushMember;
import dev.rondo.cluster.data.replica.DoubleClaims;
import dev.rondo.cluster.data.replica.Doubts;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.undo.FlushUndo;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MembershipView;
import dev.rondo.cluster.membership.gossip.StatusLog;
import dev.rondo.cluster.membership.relay.RelayRoutes;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.Inbox;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.node.lifecycle.PlannedStop;
import dev.rondo.cluster.placement.lease.Leases;
import dev.rondo.cluster.placement.movement.MoveProgress;
import dev.rondo.cluster.placement.ringchange.RingAdmin;
import dev.rondo.cluster.placement.share.DelayProbe;
import dev.rondo.cluster.placement.share.Demand;
import dev.rondo.cluster.placement.share.ShareKeeper;
import dev.rondo.cluster.region.Region;
import dev.rondo.cluster.region.RegionProgress;
import dev.rondo.cluster.region.Regions;
import dev.rondo.cluster.region.ScopedKeyspace;
import dev.rondo.cluster.repair.antientropy.AntiEntropy;
import dev.rondo.cluster.repair.antientropy.TakeoverSync;
import dev.rondo.cluster.repair.recovery.Recovery;
import dev.rondo.cluster.repair.recovery.TwinCheck;
import dev.rondo.cluster.request.forward.ForwardHandler;
import dev.rondo.cluster.request.forward.Forwarder;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.time.ClockComparison;
import dev.rondo.storage.version.HybridInstant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One member of a cluster. The same code runs in service and in the simulator: everything outside
 * is passed in. Thread-safe.
 */
public final class Node {

  static final int TICK_MILLIS = 250;
  private static final int SHORT_TICK_MILLIS = 50;

  private final Core core;
  private final DataPath data;
  private final RingPart ringPart;
  private final RepairPart repair;
  private final NodeInbox inbox;
  private final CompletableFuture<NodeAddress> twin = new CompletableFuture<>();
  private volatile boolean stopped;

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
    this.core = new Core(settings, member, seeds, local, world, this::tickRequests);
    this.data = new DataPath(core, forwards, this::isMoving, this::isMerging);
    this.repair = new RepairPart(core, data, member.incarnation(), this::isMoving);
    this.ringPart = new RingPart(core, data, repair.recovery, seeds);
    core.rings.addListener((_, _) -> core.clocks.ringChanged());
    this.inbox = new NodeInbox(core, data, ringPart, repair);
  }

  /**
   * Adds a listener for the ring of a cluster that was bootstrapped without this node. It is called
   * before the node enters that cluster, and again if the node stops before it has saved the ring.
   */
  public void beforeJoining(Consumer<Ring> listener) {
    core.beforeJoining(listener);
  }

  /** Adds a task that runs when a new ring is in use, and the members are those of its cluster. */
  public void afterRingChange(Runnable task) {
    core.rings.addListener((_, _) -> task.run());
  }

  private boolean isMerging() {
    return repair.recovery.isMerging();
  }

  private boolean isMoving() {
    return ringPart.member.isMoving();
  }

  /** Starts to take part, unless a {@link #twin} runs. The transport must be started. */
  public void start() {
    NodeAddress former = repair.recovery.formerAddress();
    if (former == null || former.equals(core.membership.view().self().busAddress())) {
      begin();
      return;
    }
    new TwinCheck(
            core.state.self(),
            core.world.transport(),
            core.requests,
            core.timers,
            core.world.scheduler())
        .run(
            former,
            isThere -> {
              if (isThere) {
                giveWay(former);
              } else {
                core.world.transport().forget(former);
                var _ = core.world.scheduler().schedule(0, this::begin);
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
    inbox.setOpen(false);
    stopped = true;
    core.membership.stop();
    twin.complete(other);
  }

  private void begin() {
    inbox.setOpen(true);
    ringPart.member.start();
    repair.recovery.start(core.membership.view().self().busAddress());
    core.membership.addListener(this::viewChanged);
    core.membership.addListener(new StatusLog());
    core.membership.start();
    core.clocks.tick();
    every(
        SHORT_TICK_MILLIS,
        () -> {
          tickRequests();
          ringPart.driver.tick();
        });
    every(TICK_MILLIS, this::tick);
    every(DelayProbe.TICK_MILLIS, core.shares::tick);
    every(RelayRoutes.TICK_MILLIS, () -> core.relayRoutes.tick(core.membership.view()));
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
    if (inbox.isOpen()) {
      core.shares.drain(drained);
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
    core.membership.setSentinelPort(port);
  }

  /** Sets this node's {@link Member#directPort}. */
  public void offerDirectPort(int port) {
    if (members().self().directPort() != port) {
      core.membership.setDirectPort(port);
    }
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
    boolean isAlone = core.membership.view().live().size() <= 1;
    new PlannedStop(
            core.world.scheduler(),
            data.forwarded,
            () -> data.keyspace.isDeliveredBefore(Long.MAX_VALUE),
            done)
        .begin(
            isAlone ? 0 : core.settings.spreadMillis(),
            core.settings.requests().requestTimeoutMillis());
  }

  /** Returns leases, and stops timers and gossip. Open requests end at their deadline or never. */
  public void stop() {
    data.cluster.leases.stop();
    data.region.leases.stop();
    stopped = true;
    core.membership.stop();
  }

  /** Runs a task repeatedly until the node stops, the first time after one period. */
  private void every(int periodMillis, Runnable task) {
    var _ =
        core.world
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
      core.clocks.watchForJumps();
      core.hybridTime.tick(core.clocks.isReady());
      data.tick(core.world.nanoClock().getAsLong());
      core.timers.tick();
      core.requests.tick();
    }
  }

  private void tick() {
    NodeAddress older = core.membership.olderTwin();
    if (older != null) {
      giveWay(older);
      return;
    }
    core.admission.tick();
    core.clocks.tick();
    repair.recovery.tick();
    repair.progress.tick();
    ringPart.member.tick();
    core.local.recoverLostRows();
    repair.antiEntropy.tick();
    data.expire();
  }

  private void viewChanged(MembershipView before, MembershipView after) {
    data.cluster.leases.membersChanged();
    data.region.leases.membersChanged();
    core.quickTimer.keepRunning(); // for the next round of leases
    // after a partition of the WAN, a region's leases stay where they are
    if (after.self().incarnation() != before.self().incarnation()
        && !(regions().exist() && core.membership.wasSuspectedFromAfar())) {
      ringPart.member.wasSuspected();
    }
    for (Member member : before.live()) {
      Member now = after.member(member.id());
      boolean restarted = now != null && now.isRestartOf(member);
      if (restarted || !after.isLive(member.id())) {
        // requests to a suspect should go to another node; and writes in flight to a former run
        // must become hints before the new run learns that it has everything
        inbox.endRequests(member.id());
        core.world.transport().reset(member.busAddress());
      }
    }
    for (Member member : after.live()) {
      if (!before.isLive(member.id())) {
        core.world.transport().connect(member.busAddress());
        core.clocks.met(member);
      }
    }
    if (!before.liveOthers().equals(after.liveOthers())) {
      repair.recovery.tick();
    }
  }

  // Used by the server module.

  /** Receives what the transport delivers. */
  public Inbox inbox() {
    return inbox;
  }

  /** Changes the ring at an operator's command. */
  public RingAdmin admin() {
    return ringPart.admin;
  }

  /** The ring with the plan that changes it; null before this node has one. */
  public @Nullable Topology topology() {
    return core.rings.topology();
  }

  /** How far this node has fetched its new slots. */
  public MoveProgress moveProgress() {
    return core.receiver.progress();
  }

  /** Compares and repairs replicas. */
  public AntiEntropy repair() {
    return repair.antiEntropy;
  }

  /** Fetches what this node lacks as a new leaseholder; one for each scope. */
  public List<TakeoverSync> takeovers() {
    return regions().exist()
        ? List.of(repair.takeover, repair.takeoverInRegion)
        : List.of(repair.takeover);
  }

  /** Whether this node's copy counts after a loss of writes. */
  public Recovery recovery() {
    return repair.recovery;
  }

  /** This node's unconfirmed atomic records. */
  public Doubts doubts() {
    return core.local.doubts();
  }

  /** The leases that this node holds and grants. */
  public Leases leases() {
    return data.cluster.leases;
  }

  /** This node's leases in the scope of a level. */
  public Leases leases(Level level) {
    return core.state.scopeOf(level).region() == 0 ? data.cluster.leases : data.region.leases;
  }

  /** The sum of {@link Leases#acquired} over both scopes. */
  public long leasesAcquired() {
    return data.cluster.leases.acquired() + data.region.leases.acquired();
  }

  /** How many rows this node has written back, in both scopes. */
  public long writeBacks() {
    return data.cluster.keyspace.writeBacks() + data.region.keyspace.writeBacks();
  }

  /** How many commands other nodes have forwarded to this one. */
  public long forwardedCommands() {
    return inbox.forwardedCommands.sum();
  }

  /** How many batches of clients' writes this node has received as a replica. */
  public long replicatedBatches() {
    return inbox.replicatedBatches.sum();
  }

  /** How many writes this node has sent to fallback nodes. */
  public long fallbackWrites() {
    return data.cluster.keyspace.fallbackWrites() + data.region.keyspace.fallbackWrites();
  }

  /** The regions of the ring. */
  public Regions regions() {
    return core.state.regions();
  }

  /** How far this region is behind the others. */
  public RegionProgress regionProgress() {
    return repair.progress;
  }

  /** The locks and elements that this node and another region have both given to a client. */
  public List<DoubleClaims.Found> doubleClaims() {
    return core.local.merges().doubleClaims().found();
  }

  /** The share of its leases that this node accepts. */
  public ShareKeeper shares() {
    return core.shares;
  }

  /** Sets the source of the load by which this node claims leases. */
  public void follow(Supplier<Demand> demand) {
    core.state.claims().follow(demand);
  }

  /** See {@link Requests#roundTripNanos}. */
  public long roundTripNanos(NodeId node) {
    return core.requests.roundTripNanos(node);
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
    return core.local.hybridClock().now();
  }

  /** The clocks of all machines. */
  public ClockComparison clocks() {
    return core.clocks;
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
    return core.state;
  }

  /** The members as this node sees them now. */
  public MembershipView members() {
    return core.membership.view();
  }

  /** The ring; null before this node has one. */
  public @Nullable Ring ring() {
    return core.rings.ring();
  }

  /** The number of hints for a node, with those for its whole region. */
  public long hintsFor(NodeId node) {
    Region region = regions().find(each -> each.nodes().contains(node));
    return core.world.hints().count(node.actor())
        + (region == null ? 0 : core.world.hints().count(region.hintTarget().actor()));
  }
}
