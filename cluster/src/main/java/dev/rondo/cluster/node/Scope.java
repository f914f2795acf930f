package dev.rondo.cluster.node;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.replica.Doubts;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.replication.DoubtResolver;
import dev.rondo.cluster.data.replication.Hints;
import dev.rondo.cluster.data.replication.RangeService;
import dev.rondo.cluster.data.replication.ReadService;
import dev.rondo.cluster.data.replication.UnconfirmedKeys;
import dev.rondo.cluster.data.replication.WriteService;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.LeasedState;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.Handlers;
import dev.rondo.cluster.network.transport.Inbox.ReplyTo;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.ReadMessages;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.cluster.placement.lease.CleanSlots;
import dev.rondo.cluster.placement.lease.CopyComparison;
import dev.rondo.cluster.placement.lease.Leases;
import dev.rondo.cluster.repair.hintedhandoff.HintDelivery;
import dev.rondo.cluster.request.dispatch.ReplicatedKeyspace;
import dev.rondo.cluster.request.forward.PeerForwarder;
import dev.rondo.cluster.request.quorum.RequestSettings;
import dev.rondo.cluster.request.transaction.Transactions;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.HintStore;
import dev.rondo.storage.store.Store;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The leases of one scope, and the reads, writes and transactions under them. */
final class Scope {
  final Leases leases;
  final ReplicatedKeyspace keyspace;
  final WriteService writes;

  private final ClusterState state;
  private final UnconfirmedKeys unconfirmed;
  private final CopyComparison copies;
  private final CleanSlots clean;
  private final Doubts doubts;
  private final DoubtResolver resolver;
  private final BooleanSupplier isMerging;
  private final ReadService reads;
  private final RangeService ranges;

  /**
   * What the scopes of a node share.
   *
   * @param isMoving whether slots move
   * @param isMerging whether this node's disk may have gone back in time
   */
  record Shared(
      Core node,
      PeerForwarder forwarder,
      RangeService ranges,
      Transactions.Shared transactions,
      BooleanSupplier isMoving,
      BooleanSupplier isMerging) {}

  /**
   * @param members the nodes that may coordinate writes in this scope
   */
  Scope(Shared shared, LeasedState state, Requests requests, Supplier<List<NodeId>> members) {
    Core node = shared.node();
    World world = node.world;
    Replica local = node.local;
    Timers timers = node.timers;
    RequestSettings settings = node.settings.requests();
    Hints hints = (target, key, row) -> world.hints().add(target.actor(), key, row);
    this.state = state;
    this.ranges = shared.ranges();
    this.doubts = local.doubts();
    this.isMerging = shared.isMerging();
    this.leases =
        new Leases(
            state,
            requests,
            timers,
            local,
            world.store(),
            world.clock(),
            node.hybridTime,
            world.nanoClock(),
            () -> node.membership.view().self().incarnation(),
            this::slotsInUse,
            this::slotsWithheldFrom);
    this.unconfirmed = new UnconfirmedKeys(leases, local.ages());
    state.leases(leases);
    if (node.hybridTime.hasFormerRun()) {
      // that run may have been told of locks
      leases.expectBatchLocks(Transactions.NOTICE_TIMEOUTS * settings.requestTimeoutMillis());
    }
    this.copies = new CopyComparison(state, leases, requests, timers, world.store());
    this.clean =
        new CleanSlots(
            state,
            leases,
            copies,
            requests,
            timers,
            new CleanSlots.Sources(
                () -> withDecommissioned(node, members.get()),
                () -> slotsPassedOn(shared, members.get()),
                this::slotsInUse));
    this.keyspace =
        new ReplicatedKeyspace(
            state,
            local,
            requests,
            timers,
            world.iterations(),
            shared.forwarder(),
            hints,
            settings,
            node.settings.replicas(),
            leases,
            unconfirmed,
            shared.transactions());
    this.reads = new ReadService(state, local, leases, timers, settings.requestTimeoutMillis());
    this.writes =
        new WriteService(
            state, local, requests, timers, hints, node.receiver::writtenEarly, leases);
    Store store = world.store();
    writes.answerWith((from, carried) -> {
      long failedCommits = store.failedCommits();
      return () ->
          world
              .iterations()
              .afterCommit(
                  () -> store.failedCommits() != failedCommits,
                  () -> shared.forwarder().answerEarly(from, carried));
    });
    this.resolver =
        new DoubtResolver(
            state,
            local,
            leases,
            requests,
            timers,
            other -> !node.rings.survivors().contains(other),
            settings.requestTimeoutMillis());
  }

  /** The slots with open writes, whose leases this node must not return. */
  private BitSet slotsInUse() {
    BitSet slots = unconfirmed.slotsBeingWritten();
    slots.or(doubts.slots(state.region()));
    return slots;
  }

  /**
   * The slots in which another node than the requester of a lease has an open atomic record here.
   */
  private BitSet slotsWithheldFrom(NodeId requester) {
    BitSet slots = writes.promise().slotsWithheldFrom(requester);
    if (!requester.equals(state.self())) {
      slots.or(doubts.slots(state.region()));
    }
    return slots;
  }

  /** A node that a plan has removed still delivers its hints, and is in service for a moment. */
  private List<NodeId> withDecommissioned(Core node, List<NodeId> members) {
    Set<NodeId> nodes = new LinkedHashSet<>(members);
    for (Member member : node.membership.view().live()) {
      boolean isInService =
          member.state() == MemberState.UP || member.state() == MemberState.CATCHING_UP;
      if (isInService && (state.region() == 0 || state.isNear(member.id()))) {
        nodes.add(member.id());
      }
    }
    return List.copyOf(nodes);
  }

  /** The slots of which this node may still send a row to a replica of this scope. */
  private BitSet slotsPassedOn(Shared shared, List<NodeId> members) {
    HintStore hints = shared.node().world.hints();
    BitSet slots = new BitSet(Slots.COUNT);
    boolean mayBeAny = shared.isMoving().getAsBoolean();
    for (long actor : hints.targets()) {
      NodeId target = new NodeId(actor);
      if (state.region() == 0 || members.contains(target)) {
        slots.or(hints.slots(actor));
        mayBeAny |= HintDelivery.isRegion(target); // a region's stream has further rows in memory
      }
    }
    if (mayBeAny) {
      slots.set(0, Slots.COUNT);
    }
    return slots;
  }

  void addHandlers(Handlers<Message, NodeId, ReplyTo> table) {
    reads.addHandlers(table);
    writes.addHandlers(table);
    leases.addHandlers(table);
    clean.addHandlers(table);
    table
        .on(
            ReadMessages.ReadConfirmed.class,
            (_, read, replyTo) -> keyspace.readConfirmed(read, reads.replying(read, replyTo)))
        .on(ReadMessages.ReadRanges.class, this::readRanges)
        .on(
            WriteMessages.CloseRecords.class,
            (from, close, replyTo) -> writes.close(from, close, isMerging.getAsBoolean(), replyTo));
  }

  private void readRanges(NodeId from, ReadMessages.ReadRanges read, ReplyTo replyTo) {
    if (!keyspace.cloneDelivery().answer(read, replyTo)) {
      ranges.answer(from, read, replyTo);
    }
  }

  /** Renews leases, and compares copies; called every 10 to 50 ms while the scope exists. */
  void renew() {
    leases.tick();
    if (!state.hasLaggingRegions()) {
      copies.tick();
      clean.tick();
    }
  }

  /** Renews locks, and ends waits; called as often, in any case. */
  void tick(long nowNanos) {
    unconfirmed.tick(nowNanos);
    writes.tick(nowNanos);
    doubts.tick();
    resolver.tick(nowNanos);
    keyspace.tick(nowNanos);
  }
}
