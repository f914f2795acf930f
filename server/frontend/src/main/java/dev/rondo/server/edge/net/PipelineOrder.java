package dev.rondo.server.edge.net;

import dev.rondo.cluster.ClusterException;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.dispatch.RequestOutcome;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.config.consistency.ConsistencyChoice;
import dev.rondo.server.edge.net.Lanes.InFlightCommand;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.TransactionState;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches a client's commands so that they take effect in the order that CONSISTENCY.md states.
 *
 * <pre>
 *   command                  its lane                              also waits for
 *   on keys, script, EXEC    all slots                             the lanes of single slots
 *   the same by slot         its slot, if its keys have only one   the lane of all slots
 *   PUBLISH                  none                                  all earlier commands but PUBLISH
 *   any other, a <i>barrier</i>     none                                  all earlier commands
 * </pre>
 *
 * A command waits for its own lane in {@link Lanes}. A wait for the other kind of lane, or at a
 * barrier, stops the connection's input. Used only on the connection's event loop.
 */
public final class PipelineOrder {
  /** Which commands of a client take effect in order. */
  public enum Mode {
    /** All commands. */
    CONNECTION,
    /**
     * Commands that share a slot: on the direct port, and with {@code cluster-pipeline-order slot}.
     */
    SLOT
  }

  private static final int MAX_QUEUED = 2 * Lanes.MAX_BATCH;

  /** Only small transactions are queued, because they do not count against {@code node-memory}. */
  private static final long MAX_QUEUED_TRANSACTION_BYTES = 16 << 10;

  private static final int MAX_QUEUED_TRANSACTION_COMMANDS = 64;

  private static final InFlightCommand BARRIER = new InFlightCommand(Lanes.ALL_SLOTS, true);

  /** Consecutive messages overlap, because each stream to another node keeps their order. */
  private static final InFlightCommand MESSAGE = new InFlightCommand(Lanes.ALL_SLOTS, true);

  private final Session session;
  private final Dispatcher dispatcher;
  private final boolean inCluster;
  private final Supplier<Mode> mode;
  private final Lanes lanes;
  private final Runnable whenReady;
  private int barriers;
  private int messages;

  /** Whether lanes are slots. It changes only while they are empty. */
  private boolean isBySlot;

  // The transaction and the queued command of the last dispatch, for begin().
  private @Nullable TransactionState executed;
  private @Nullable InFlightCommand queued;

  /**
   * @param whenReady must call {@link #startQueued}
   */
  public PipelineOrder(
      Session session, Dispatcher dispatcher, Supplier<Mode> mode, Runnable whenReady) {
    this.session = session;
    this.dispatcher = dispatcher;
    this.inCluster = dispatcher.routes();
    this.mode = mode;
    this.whenReady = whenReady;
    this.lanes = new Lanes(dispatcher.batching(), dispatcher.reports().nanoClock(), whenReady);
  }

  /** Whether a command may be dispatched while others are unanswered. */
  public boolean mayOverlap(Command command) {
    if (barriers > 0 || messages > 0) {
      return barriers == 0 && command.spec().publishes();
    }
    if (onlyBuildsTransaction(command)) {
      return inCluster;
    }
    InFlightCommand next = classify(command, queueableTransaction());
    return next != BARRIER
        && lanes.mayEnter(next.lane)
        && (lanes.isIdle(next.lane) || mayQueue(next));
  }

  private boolean onlyBuildsTransaction(Command command) {
    return session.multi().transaction() == null
        ? command.spec().name().equals("multi")
        : !command.is(CommandFlag.CONTROLS_TRANSACTION);
  }

  /**
   * Whether a command may be queued. A read of a tracking client is tracked when it is dispatched,
   * so a write of that client must not be open beside it: that would end the tracking.
   */
  private boolean mayQueue(InFlightCommand next) {
    return lanes.queuedCount() < MAX_QUEUED
        && (session.caching().tracking() == null || lanes.allWrite(next.writes));
  }

  /**
   * Runs or queues a command. Unless the command is answered at once, {@link #begin} must follow.
   *
   * @param following the next command, if it has arrived
   * @param overlaps whether others are unanswered, which needs {@link #mayOverlap}
   */
  public RequestOutcome dispatch(
      Command command,
      @Nullable Command following,
      ConsistencyChoice asked,
      ReplyTarget target,
      boolean overlaps) {
    executed = queueableTransaction();
    queued = null;
    InFlightCommand next = BARRIER;
    if ((overlaps || mayBeginBatch(command, following)) && !onlyBuildsTransaction(command)) {
      next = classify(command, executed);
    }
    if (next == BARRIER || lanes.isIdle(next.lane)) {
      if (!beginsBatch(next, command, following)) {
        return dispatcher.dispatch(session, command, asked, target);
      }
      session.connection().executeLater(whenReady); // by then, the rest of the batch is queued
    }
    InFlightCommand waiting = next;
    return dispatcher.dispatch(
        session,
        command,
        asked,
        target,
        checked -> {
          lanes.addQueued(waiting, checked);
          queued = waiting;
        });
  }

  private boolean mayBeginBatch(Command command, @Nullable Command following) {
    return inCluster && following != null && !dispatcher.batching().isPrompt(command, session);
  }

  /**
   * Whether a command can share a batch with the following one. If it started alone, it would keep
   * the rest of its batch waiting for a round trip.
   */
  private boolean beginsBatch(InFlightCommand first, Command command, @Nullable Command following) {
    if (first == BARRIER
        || following == null
        || !mayBeginBatch(command, following)
        || !mayQueue(first)) {
      return false;
    }
    if (following.spec().name().equals("multi")) {
      return first.lane == Lanes.ALL_SLOTS;
    }
    InFlightCommand second = classify(following, null);
    return second != BARRIER && second.lane == first.lane;
  }

  /**
   * Registers the command of the last dispatch as in flight, because it was not answered at once.
   */
  public InFlightCommand begin(Command command) {
    if (queued != null) {
      return queued;
    }

    if (command.spec().publishes()) {
      messages++;
      return MESSAGE;
    }
    InFlightCommand inFlight = classify(command, executed);
    if (inFlight == BARRIER) {
      barriers++;
    } else {
      lanes.addRunning(inFlight);
    }
    return inFlight;
  }

  /** Removes a command that has been answered; {@link #startQueued} must follow. */
  public void end(InFlightCommand inFlight) {
    if (inFlight == BARRIER) {
      barriers--;
    } else if (inFlight == MESSAGE) {
      messages--;
    } else {
      lanes.end(inFlight);
    }
  }

  /**
   * Whether a command's failure must cancel those that have arrived behind it. They could otherwise
   * take effect without it, or before it.
   */
  public static boolean cancelsLater(Throwable failure) {
    if (failure instanceof CommandException error) {
      return (error.code().equals("TIMEOUT") || error.code().equals("CLUSTERDOWN"))
          && !error.reply().equals(Dispatcher.CANCELLED);
    }
    return failure instanceof ClusterException e
        && (e.kind() == ClusterException.Kind.TIMEOUT
            || e.kind() == ClusterException.Kind.UNAVAILABLE);
  }

  /** Starts the queued commands whose wait has ended. */
  public void startQueued(Lanes.Gate gate) {
    lanes.startQueued(gate);
  }

  /**
   * Whether every call of a command runs alone, whatever its arguments. EXEC is an exception if its
   * transaction can be queued.
   */
  static boolean isBarrier(CommandSpec spec) {
    return spec.keys().isEmpty()
        || spec.is(CommandFlag.WHOLE_KEYSPACE)
        || spec.is(CommandFlag.BLOCKING)
        || spec.is(CommandFlag.CONTROLS_TRANSACTION);
  }

  private @Nullable TransactionState queueableTransaction() {
    TransactionState open = session.multi().transaction();
    return open != null
            && inCluster
            && !open.isAborted()
            && session.multi().watchedKeyCount() == 0
            && open.size() <= MAX_QUEUED_TRANSACTION_COMMANDS
            && open.queuedBytes() <= MAX_QUEUED_TRANSACTION_BYTES
        ? open
        : null;
  }

  private InFlightCommand classify(Command command, @Nullable TransactionState transaction) {
    CommandSpec spec = command.spec();
    if (transaction != null && spec.is(CommandFlag.ENDS_TRANSACTION)) {
      return inLane(keysOf(transaction), transaction.writes());
    }
    return inLane(keysOf(command), spec.changesData());
  }

  private InFlightCommand inLane(List<Key> keys, boolean writes) {
    if (keys.isEmpty()) {
      return BARRIER;
    }
    if (lanes.isEmpty()) {
      isBySlot = session.connection().isDirect() || mode.get() == Mode.SLOT;
    }
    return new InFlightCommand(
        isBySlot && !Key.areCrossSlot(keys) ? keys.getFirst().slot() : Lanes.ALL_SLOTS, writes);
  }

  /** The keys of a command; none for a barrier. */
  private List<Key> keysOf(Command command) {
    return isBarrier(command.spec()) || !command.hasArity()
        ? List.of()
        : command.usedKeys(session.database());
  }

  /** The keys of a transaction; none if it contains a barrier. */
  private List<Key> keysOf(TransactionState transaction) {
    List<Key> all = new ArrayList<>();
    for (byte[][] arguments : transaction.queue()) {
      List<Key> keys = keysOf(dispatcher.table().command(arguments));
      if (keys.isEmpty()) {
        return keys;
      }
      all.addAll(keys);
    }
    return all;
  }
}
