package dev.rondo.cluster.node;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.Timers;
import dev.rondo.cluster.flush.FlushDrain;
import dev.rondo.cluster.flush.FlushMember;
import dev.rondo.cluster.forward.Fences;
import dev.rondo.cluster.forward.ForwardHandler;
import dev.rondo.cluster.forward.ForwardReceiver;
import dev.rondo.cluster.forward.PeerForwarder;
import dev.rondo.cluster.hintedhandoff.HintDelivery;
import dev.rondo.cluster.keyspace.Fence;
import dev.rondo.cluster.lease.CleanSlots;
import dev.rondo.cluster.lease.CopyComparison;
import dev.rondo.cluster.lease.Leases;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.quorum.RequestSettings;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.replication.Hints;
import dev.rondo.cluster.replication.PeerCopies;
import dev.rondo.cluster.replication.RangeService;
import dev.rondo.cluster.replication.ReadService;
import dev.rondo.cluster.replication.UnconfirmedKeys;
import dev.rondo.cluster.replication.WriteService;
import dev.rondo.cluster.request.ReplicatedKeyspace;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.transaction.Transactions;
import dev.rondo.cluster.transport.ForwardMessages;
import dev.rondo.cluster.transport.Handlers;
import dev.rondo.cluster.transport.Inbox.ReplyTo;
import dev.rondo.cluster.transport.Message;
import dev.rondo.cluster.transport.ReadMessages;
import dev.rondo.cluster.undo.ClusterUndo;
import dev.rondo.cluster.undo.FlushRings;
import dev.rondo.storage.Completion;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The parts of a node that serve requests for keys: its own clients', and those of other nodes. */
final class DataPath {

  final PeerForwarder forwarder;
  final ForwardReceiver forwarded;
  final Leases leases;
  final ReplicatedKeyspace keyspace;
  final HintDelivery hintDelivery;
  final FlushMember flushes;
  final ClusterUndo undo;
  private final UnconfirmedKeys unconfirmed;

  private final Fences fences;
  private final CopyComparison copies;
  private final CleanSlots clean;
  private final ReadService reads;
  private final WriteService writes;
  private final RangeService ranges;

  /**
   * @param forwards runs commands of other nodes' clients
   * @param isMoving whether slots move
   */
  DataPath(Node.Core node, ForwardHandler forwards, BooleanSupplier isMoving) {
    Node.World world = node.world();
    NodeState state = node.state();
    Replica local = node.local();
    Requests requests = node.requests();
    Timers timers = node.timers();
    RequestSettings settings = node.settings().requests();
    long timeoutMillis = settings.requestTimeoutMillis();
    Hints hints = (target, key, row) -> world.hints().add(target.actor(), key, row);
    this.forwarder = new PeerForwarder(state, requests, timers, world.iterations(), timeoutMillis);
    this.fences = new Fences(state, requests, timers, world.clock()::machineOffsetNanos);
    this.forwarded = new ForwardReceiver(timers, world.iterations(), withTransactions(forwards));

    this.leases =
        new Leases(
            state,
            requests,
            timers,
            local,
            world.store(),
            world.clock(),
            node.hybridTime(),
            world.nanoClock(),
            () -> node.membership().view().self().incarnation(),
            this::slotsInUse);
    this.unconfirmed = new UnconfirmedKeys(leases);
    state.leases(leases);
    this.copies = new CopyComparison(state, leases, requests, timers, world.store());
    this.clean =
        new CleanSlots(
            state,
            leases,
            copies,
            requests,
            timers,
            new CleanSlots.Sources(
                node.rings()::members,
                () -> !world.hints().targets().isEmpty() || isMoving.getAsBoolean(),
                this::slotsInUse));
    this.keyspace =
        new ReplicatedKeyspace(
            state,
            local,
            requests,
            timers,
            world.iterations(),
            forwarder,
            hints,
            settings,
            node.settings().replicas(),
            leases,
            unconfirmed);
    local.others(new PeerCopies(state, local, requests, timers, timeoutMillis));
    this.hintDelivery =
        new HintDelivery(state, local, world.hints(), requests, timers, timeoutMillis);
    this.flushes =
        new FlushMember(
            state,
            local,
            requests,
            timers,
            node.rings()::members,
            world.flushFile(),
            new FlushDrain(
                keyspace.transactions().openCommits(),
                () -> keyspace.isDoneBefore(Long.MAX_VALUE),
                timers),
            node.settings().databases());
    FlushRings flushRings = new FlushRings(world.store(), world.flushRingsFile());
    node.rings()
        .addListener(
            (before, after) ->
                Optional.ofNullable(before).map(Topology::ring).ifPresent(flushRings::replaced));
    this.undo =
        new ClusterUndo(
            state,
            local,
            requests,
            timers,
            world.iterations(),
            keyspace,
            flushRings,
            node.settings().databases());
    local.undoWindow().follow(ClusterUndo.viewOf(state));
    this.reads = new ReadService(state, local, leases, timers, timeoutMillis);
    this.writes =
        new WriteService(
            state, local, requests, timers, hints, node.receiver()::writtenEarly, leases);
    this.ranges = new RangeService(local, world.nanoClock());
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
        if (Transactions.isRequest(request)) {
          keyspace.transactions().answer(request, fence, done);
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

  /** The slots with open writes, whose leases this node must not return. */
  private BitSet slotsInUse() {
    return unconfirmed.slotsBeingWritten();
  }

  void addHandlers(Handlers<Message, NodeId, ReplyTo> table) {
    reads.addHandlers(table);
    writes.addHandlers(table);
    leases.addHandlers(table);
    clean.addHandlers(table);
    flushes.addHandlers(table);
    undo.addHandlers(table);
    table
        .on(
            ReadMessages.ReadConfirmed.class,
            (from, read, replyTo) -> keyspace.readConfirmed(read, reads.replying(read, replyTo)))
        .on(ReadMessages.ReadRanges.class, this::readRanges)
        .on(ForwardMessages.ForwardBatch.class, this::runForwarded)
        .on(ForwardMessages.ForwardRenewal.class, forwarder::renew);
  }

  private void runForwarded(NodeId from, ForwardMessages.ForwardBatch batch, ReplyTo replyTo) {
    Fence fence = fences.of(from, batch, replyTo.isRelayed());
    ReplyTo replies = keyspace.streams().whileAnswering(from, batch.parts(), replyTo);
    fences.watch(fence, forwarded.run(batch, fence, replies));
  }

  private void readRanges(NodeId from, ReadMessages.ReadRanges read, ReplyTo replyTo) {
    if (!keyspace.cloneDelivery().answer(read, replyTo)) {
      ranges.answer(from, read, replyTo);
    }
  }

  /** Renews leases and claims, and ends waits; called every 10 to 50 ms. */
  void tick(long nowNanos) {
    leases.tick();
    copies.tick();
    clean.tick();
    fences.tick();
    flushes.tick();
    unconfirmed.tick(nowNanos);
    writes.tick(nowNanos);
    keyspace.tick(nowNanos);
  }

  /**
   * Ends the snapshots that are not read any more, and old transactions; called several times a
   * second.
   */
  void expire() {
    ranges.tick();
    keyspace.transactions().sweep();
  }
}
