package dev.rondo.server.routing;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.server.command.dispatch.Batching;
import dev.rondo.server.command.dispatch.CheckedCommand;
import dev.rondo.server.command.dispatch.CommandRouting;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.dispatch.FanOut;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.transactions.QueuedTransaction;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.server.session.LastWrite;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.TransactionState;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Begins the {@link Attempts} of each command of this node's clients. Thread-safe. */
public final class ClusterRouting implements CommandRouting, Batching {

  private final Peers peers;
  private final Router router;
  private final UseReports uses;
  private final Replica local;
  private final Batches batches;
  private final TimedOutSlots timedOut;
  private final LongAdder localCommands = new LongAdder();
  private final LongAdder forwardedCommands = new LongAdder();
  private final LongAdder readCommands = new LongAdder();
  private final LongAdder directCommands = new LongAdder();
  private final EffectBarrier barrier;

  /**
   * @param local this node's own copies of the keys
   * @param needsOneSlot whether transactions over several slots are refused
   * @param awaitEffects waits until a node has applied the transactions that it has answered
   */
  public ClusterRouting(
      Peers peers,
      Replica local,
      BooleanSupplier needsOneSlot,
      BiConsumer<NodeId, Completion<Done>> awaitEffects) {
    this.barrier = new EffectBarrier(peers.state(), awaitEffects);
    this.peers = peers;
    this.uses = new UseReports(peers);
    this.router = new Router(peers.state(), needsOneSlot, uses);
    this.local = local;
    this.timedOut = new TimedOutSlots(peers::nanoTime);
    this.batches = new Batches(peers.state(), needsOneSlot, timedOut);
  }

  /** To be called four times per second. */
  public void tick() {
    uses.tick();
  }

  @Override
  public void route(
      Dispatcher dispatcher,
      Command command,
      Session session,
      Consistency chosen,
      ReplyTarget target) {
    TransactionState queue =
        command.is(CommandFlag.ENDS_TRANSACTION) ? session.multi().transaction() : null;
    RoutedCall call =
        callOf(
            dispatcher,
            command,
            queue == null || queue.isAborted() ? null : queue,
            session,
            chosen);
    if (call instanceof RoutedTransaction) {
      QueuedTransaction.end(session);
    }
    noteWrite(call);
    startAfterEffects(call, target);
  }

  @Override
  public FanOut fanOut() {
    return new ClusterFanOut(peers);
  }

  @Override
  public Batching batching() {
    return this;
  }

  @Override
  public boolean isPrompt(Command command, Session session) {
    return batches.isPrompt(command, session);
  }

  @Override
  public int length(List<CheckedCommand> queue, long nanosEach) {
    return batches.length(queue, nanosEach);
  }

  @Override
  public void run(List<CheckedCommand> members, IntConsumer requeue) {

    for (CheckedCommand last : members.reversed()) {
      if (last.mayWrite()) {
        noteWrite(callOf(last));
        break;
      }
    }
    if (members.size() > 1 && batches.needsLocks(members)) {
      new LockedBatch(members, this::run).run(requeue);
    } else {
      run(members, null, requeue);
    }
  }

  private void run(
      List<CheckedCommand> members, RoutedCall.@Nullable Locked locked, IntConsumer requeue) {
    RoutedBatch batch = members.size() == 1 ? null : batches.of(members);
    RoutedCall call = batch == null ? callOf(members.getFirst()) : batch;
    call.locked = locked;
    startAfterEffects(call, batch == null ? members.getFirst().target() : batch.target(requeue));
  }

  private RoutedCall callOf(CheckedCommand checked) {
    return callOf(
        checked.dispatcher(),
        checked.command(),
        checked.transaction(),
        checked.session(),
        checked.consistency());
  }

  private RoutedCall callOf(
      Dispatcher dispatcher,
      Command command,
      @Nullable TransactionState queue,
      Session session,
      Consistency chosen) {
    Consistency consistency = timedOut.levelsOf(command, session.database(), chosen);
    RoutedCall call = new RoutedCall(dispatcher, command, session, consistency);
    if (queue != null) {
      call = new RoutedTransaction(call, queue, router.forwardedCommands());
    }
    if (call.writes()) {
      call.uses(queue == null ? call.writtenKeys() : call.keys());
    }
    return call;
  }

  private void startAfterEffects(RoutedCall call, ReplyTarget target) {
    if (barrier.stops(call)) {
      barrier.hold(call, () -> start(call, target));
    } else {
      start(call, target);
    }
  }

  private void start(RoutedCall call, ReplyTarget target) {
    if (new Attempts(peers, router, local, timedOut, barrier, call, target).first()) {
      forwardedCommands.add(call.requests());
    } else if (call.command.spec().hasKeys() || call.command.is(CommandFlag.ENDS_TRANSACTION)) {
      localCommands.add(call.requests());
    } else {
      return;
    }
    if (!call.writes()) {
      readCommands.add(call.requests());
    }
    if (call.session.connection().isDirect()) {
      directCommands.add(call.requests());
    }
  }

  /** How many commands on keys were not forwarded since the start. A transaction counts once. */
  public long localCommands() {
    return localCommands.sum();
  }

  /** How many commands were forwarded to other nodes since the start. */
  public long forwardedCommands() {
    return forwardedCommands.sum();
  }

  /** How many of the local and forwarded commands have only read, as has their batch. */
  public long readCommands() {
    return readCommands.sum();
  }

  /** How many of the local and forwarded commands have arrived on the direct port. */
  public long directCommands() {
    return directCommands.sum();
  }

  private static void noteWrite(RoutedCall call) {
    List<Key> keys = call.writtenKeys();
    if (!keys.isEmpty()) {
      Level level =
          call instanceof RoutedTransaction
              ? call.consistency.write()
              : writeLevel(keys, call.consistency);
      call.session.lastWrite(LastWrite.of(keys, level));
    }
  }

  /**
   * The level that a write reaches. A cross-slot write goes to at least a majority, which at a
   * LOCAL level is the majority of one data centre.
   */
  private static Level writeLevel(List<Key> keys, Consistency consistency) {
    if (Key.areCrossSlot(keys)) {
      return consistency.write().isLocal() ? Level.Named.LOCAL_QUORUM : Level.Named.QUORUM;
    }
    return consistency.write();
  }
}
