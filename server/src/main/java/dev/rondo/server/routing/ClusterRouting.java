package dev.rondo.server.routing;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.server.command.dispatch.CommandRouting;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.session.LastWrite;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.TransactionState;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Begins the {@link Attempts} of each command of this node's clients. Thread-safe. */
public final class ClusterRouting implements CommandRouting {

  private final Peers peers;
  private final Router router;
  private final UseReports uses;
  private final Replica local;
  private final ScriptPipelines scripts;
  private final TimedOutSlots timedOut;
  private final LongAdder localCommands = new LongAdder();
  private final LongAdder forwardedCommands = new LongAdder();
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
    this.scripts =
        new ScriptPipelines(
            this::start,
            (first, next, nanos) -> !needsOneSlot.getAsBoolean() && mayShareCommit(first, next));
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
    // a provisional cluster would refuse the higher level
    Consistency consistency =
        peers.state().isProvisional()
            ? chosen
            : timedOut.levelsOf(command, session.database(), chosen);
    RoutedCall call = new RoutedCall(dispatcher, command, session, consistency);
    if (barrier.stops(call)) {
      barrier.hold(call, () -> route(call, target));
    } else {
      route(call, target);
    }
  }

  private void route(RoutedCall call, ReplyTarget target) {
    Session session = call.session;
    TransactionState queue = session.multi().transaction();
    if (call.command.is(CommandFlag.ENDS_TRANSACTION) && queue != null && !queue.isAborted()) {
      RoutedTransaction exec = new RoutedTransaction(call, queue, router.forwardedCommands());
      noteWrite(session, exec.writtenKeys(), call.consistency.write());
      if (exec.writes()) {
        exec.uses(exec.keys());
      }
      start(exec, target);
      return;
    }
    if (call.writes()) {
      List<Key> keys = call.command.usedKeys(session.database());
      noteWrite(session, keys, writeLevel(keys, call.consistency));
      call.uses(keys);
      if (call.runsScripts() && !keys.isEmpty()) {
        scripts.run(call, target);
        return;
      }
    }
    start(call, target);
  }

  /** Across coordinators, a transaction is atomic only at levels that use leases. */
  private boolean mayShareCommit(RoutedCall first, RoutedCall next) {
    ClusterState state = peers.state();
    int slot = first.keys().get(0).slot();
    return slot == next.keys().get(0).slot()
        || state.keepsTogether()
        || state.isLeased(first.consistency.write());
  }

  private void start(RoutedCall call, ReplyTarget target) {
    if (new Attempts(peers, router, local, timedOut, barrier, call, target).first()) {
      forwardedCommands.increment();
    } else if (call.command.spec().hasKeys() || call instanceof RoutedTransaction) {
      localCommands.increment();
    }
  }

  /** How many commands on keys were not forwarded since the start. A transaction counts once. */
  public long localCommands() {
    return localCommands.sum();
  }

  /** How many were forwarded. */
  public long forwardedCommands() {
    return forwardedCommands.sum();
  }

  @Override
  public boolean missesMajority(List<Key> keys, Level level) {
    ClusterState state = peers.state();
    IntStream slots =
        keys.isEmpty() ? IntStream.range(0, Slots.COUNT) : keys.stream().mapToInt(Key::slot);
    return slots.anyMatch(
        slot -> !state.hasMajority(state.replicasOfLevel(level, state.replicas(slot))));
  }

  private static void noteWrite(Session session, List<Key> keys, Level level) {
    if (!keys.isEmpty()) {
      session.lastWrite(LastWrite.of(keys, level));
    }
  }

  /** Keys of several slots are written to a majority at least, possibly that of one data centre. */
  private static Level writeLevel(List<Key> keys, Consistency consistency) {
    if (Key.areCrossSlot(keys)) {
      return consistency.write().isLocal() ? Level.Named.LOCAL_QUORUM : Level.Named.QUORUM;
    }
    return consistency.write();
  }
}
