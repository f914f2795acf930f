package dev.rondo.cluster.node;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.flush.FlushDrain;
import dev.rondo.cluster.data.flush.FlushMember;
import dev.rondo.cluster.data.keyspace.Fence;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.replica.RowAges;
import dev.rondo.cluster.data.replication.PeerCopies;
import dev.rondo.cluster.data.replication.RangeService;
import dev.rondo.cluster.data.replication.WriteService;
import dev.rondo.cluster.data.undo.ClusterUndo;
import dev.rondo.cluster.data.undo.FlushRings;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.ForwardMessages;
import dev.rondo.cluster.network.transport.Handlers;
import dev.rondo.cluster.network.transport.Inbox.ReplyTo;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.RegionMessages;
import dev.rondo.cluster.region.RegionStreams;
import dev.rondo.cluster.region.ScopedKeyspace;
import dev.rondo.cluster.repair.hintedhandoff.HintDelivery;
import dev.rondo.cluster.request.forward.Fences;
import dev.rondo.cluster.request.forward.ForwardHandler;
import dev.rondo.cluster.request.forward.ForwardReceiver;
import dev.rondo.cluster.request.forward.PeerForwarder;
import dev.rondo.cluster.request.quorum.RequestSettings;
import dev.rondo.cluster.request.transaction.Transactions;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.upgrade.Feature;
import dev.rondo.storage.Completion;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The parts of a node that serve requests for keys: its own clients', and those of other nodes. */
final class DataPath {

  final PeerForwarder forwarder;
  final ForwardReceiver forwarded;
  final Scope cluster;
  final Scope region;
  final ScopedKeyspace keyspace;
  final RegionStreams streams;
  final WriteService imports;
  final HintDelivery hintDelivery;
  final FlushMember flushes;
  final ClusterUndo undo;
  private final NodeState state;

  private final Fences fences;
  private final RangeService ranges;

  /**
   * @param forwards runs commands of other nodes' clients
   * @param isMoving whether slots move
   * @param isMerging whether this node's disk may have gone back in time
   */
  DataPath(
      Core node, ForwardHandler forwards, BooleanSupplier isMoving, BooleanSupplier isMerging) {
    World world = node.world;
    this.state = node.state;
    Replica local = node.local;
    Requests requests = node.requests;
    Timers timers = node.timers;
    RequestSettings settings = node.settings.requests();
    long timeoutMillis = settings.requestTimeoutMillis();
    this.forwarder = new PeerForwarder(state, requests, timers, world.iterations(), timeoutMillis);
    this.fences = new Fences(state, requests, timers, world.clock()::machineOffsetNanos);
    this.forwarded = new ForwardReceiver(timers, world.iterations(), withTransactions(forwards));

    local.ages(new RowAges(world.nanoClock(), world.clock()::machineOffsetNanos));
    this.ranges = new RangeService(local, world.nanoClock());
    Scope.Shared shared =
        new Scope.Shared(node, forwarder, ranges, new Transactions.Shared(), isMoving, isMerging);
    this.cluster = new Scope(shared, state, requests, node.rings::members);
    this.region =
        new Scope(
            shared,
            state.ofRegion(),
            requests.in(RegionMessages.InRegion::new),
            () -> state.regions().nodes());
    this.keyspace = new ScopedKeyspace(state, cluster.keyspace, region.keyspace);
    this.imports = region.writes.importingWith(region.keyspace::importRecord);
    this.streams =
        new RegionStreams(
            state.ofRegion(),
            local,
            requests,
            timers,
            world.iterations(),
            region.keyspace::importRecord,
            world.hints());
    cluster.keyspace.exportTo(streams.ofCluster());
    region.keyspace.exportTo(streams.ofRegion());
    local.generations().applyWhile(() -> state.regions().exist());
    local.generations().useDefaultsWhile(() -> state.has(Feature.MERGE_DEFAULTS));
    local.others(new PeerCopies(state, local, requests, timers, timeoutMillis));
    this.hintDelivery =
        new HintDelivery(state, local, world.hints(), requests, timers, timeoutMillis);
    this.flushes =
        new FlushMember(
            state,
            local,
            requests,
            timers,
            node.rings::members,
            world.flushFile(),
            new FlushDrain(
                shared.transactions().commits(),
                () -> keyspace.isDoneBefore(Long.MAX_VALUE),
                timers),
            node.settings.databases());
    FlushRings flushRings = new FlushRings(world.store(), world.flushRingsFile());
    node.rings.addListener((before, _) ->
        Optional.ofNullable(before).map(Topology::ring).ifPresent(flushRings::replaced));
    this.undo =
        new ClusterUndo(
            state,
            local,
            requests,
            timers,
            world.iterations(),
            cluster.keyspace,
            flushRings,
            node.settings.databases());
    local.undoWindow().follow(ClusterUndo.viewOf(state));
  }

  private ForwardHandler withTransactions(ForwardHandler commands) {
    return new ForwardHandler() {
      @Override
      public void run(
          byte[] request,
          int timeoutMillis,
          long lateMillis,
          Fence fence,
          Completion<byte[]> done) {
        if (cluster.keyspace.transactions().isRequest(request)) {
          cluster.keyspace.transactions().answer(request, fence, done);
        } else if (region.keyspace.transactions().isRequest(request)) {
          region.keyspace.transactions().answer(request, fence, done);
        } else {
          commands.run(request, timeoutMillis, lateMillis, fence, done);
        }
      }

      @Override
      public void prefetch(List<byte[]> requests) {
        commands.prefetch(requests);
      }
    };
  }

  void addHandlers(Handlers<Message, NodeId, ReplyTo> table) {
    Handlers<Message, NodeId, ReplyTo> inRegion = new Handlers<>(Message.class);
    Handlers<Message, NodeId, ReplyTo> imported = new Handlers<>(Message.class);
    region.addHandlers(inRegion);
    imports.addHandlers(imported);
    cluster.addHandlers(table);
    flushes.addHandlers(table);
    undo.addHandlers(table);
    table
        .on(
            RegionMessages.InRegion.class,
            (from, outer, replyTo) ->
                (inRegion.has(outer.request()) ? inRegion : table)
                    .handle(from, outer.request(), replyTo))
        .on(
            RegionMessages.Import.class,
            (from, outer, replyTo) -> imported.handle(from, outer.request(), replyTo))
        .on(ForwardMessages.ForwardBatch.class, this::runForwarded)
        .on(ForwardMessages.ForwardRenewal.class, forwarder::renew);
  }

  private void runForwarded(NodeId from, ForwardMessages.ForwardBatch batch, ReplyTo replyTo) {
    Fence fence = fences.of(from, batch, replyTo.isRelayed());
    ReplyTo replies = cluster.keyspace.queues().whileAnswering(from, batch.parts(), replyTo);
    if (state.regions().exist()) {
      replies = region.keyspace.queues().whileAnswering(from, batch.parts(), replies);
    }
    fences.watch(fence, forwarded.run(batch, replyTo.isRelayed() ? null : from, fence, replies));
  }

  /** Renews leases and locks, and ends waits; called every 10 to 50 ms. */
  void tick(long nowNanos) {
    cluster.renew();
    if (state.regions().exist()) {
      region.renew();
    }
    fences.tick();
    flushes.tick();
    cluster.tick(nowNanos);
    region.tick(nowNanos);
    imports.tick(nowNanos);
    streams.tick(nowNanos);
  }

  /**
   * Ends the snapshots that are not read any more, and old transactions; called several times a
   * second.
   */
  void expire() {
    ranges.tick();
    cluster.keyspace.transactions().sweep();
    region.keyspace.transactions().sweep();
  }
}
