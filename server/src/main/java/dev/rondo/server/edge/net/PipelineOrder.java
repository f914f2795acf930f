package dev.rondo.server.edge.net;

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
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches a client's commands so that they take effect in the order that CONSISTENCY.md states.
 *
 * <pre>
 *   command                              its lane     also waits for
 *   single-key                           its slot     the lane of all slots
 *   push, ZADD, XADD in a cluster        its slot     that, and all earlier writes
 *   script, EXEC, multi-key              all slots    all other lanes
 *   PUBLISH                              none         all earlier commands but PUBLISH
 *   any other, a <i>barrier</i>                 none         all earlier commands
 * </pre>
 *
 * A command waits for its own lane in {@link Lanes}, where later ones can pass it. A wait for the
 * other kind of lane, or at a barrier, stops the connection's input. A single node queues only
 * scripts, because its other commands seldom wait. Used only on the connection's event loop.
 */
public final class PipelineOrder {
  /** Which commands of a client take effect in order. */
  public enum Mode {
    /** All commands: {@code pipeline-overlap no}. */
    STRICT,
    /** All commands except single-key commands on different slots. */
    CONNECTION,
    /** Commands that share a slot: {@code cluster-pipeline-order slot}. */
    SLOT
  }

  private static final int MAX_QUEUED = 256;

  /** Only small transactions are queued, because they do not count against {@code node-memory}. */
  private static final long MAX_QUEUED_TRANSACTION_BYTES = 16 << 10;

  private static final int MAX_QUEUED_TRANSACTION_COMMANDS = 64;

  private static final InFlightCommand BARRIER =
      new InFlightCommand(Lanes.ALL_SLOTS, true, null, false);

  /** Consecutive messages overlap, because each stream to another node keeps their order. */
  private static final InFlightCommand MESSAGE =
      new InFlightCommand(Lanes.ALL_SLOTS, true, null, false);

  private final Session session;
  private final Dispatcher dispatcher;
  private final boolean inCluster;
  private final Supplier<Mode> mode;
  private final Lanes lanes;
  private final Runnable whenReady;
  private int barriers;
  private int messages;

  /** The mode, read once for each command, because the setting may change at any time. */
  private Mode present = Mode.CONNECTION;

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
    present = mode.get();
    if (onlyBuildsTransaction(command)) {
      return inCluster;
    }
    InFlightCommand next = classify(command, queueableTransaction());
    return next != BARRIER
        && lanes.mayEnter(next.lane)
        && (lanes.mayStart(next) || mayQueue(command));
  }

  private boolean onlyBuildsTransaction(Command command) {
    return session.multi().transaction() == null
        ? command.spec().name().equals("multi")
        : !command.is(CommandFlag.CONTROLS_TRANSACTION);
  }

  /**
   * Whether a command may be queued. Those of a tracking client may not: a read is tracked when it
   * is dispatched, so an earlier write would end its tracking.
   */
  private boolean mayQueue(Command command) {
    return lanes.queuedCount() < MAX_QUEUED
        && session.caching().tracking() == null
        && (inCluster || command.spec().isWritingScript());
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
    Command repeated = following != null && isRepeatedWrite(command, following) ? following : null;
    if (repeated != null && !overlaps) {
      present = mode.get();
    }
    InFlightCommand next =
        (overlaps || repeated != null) && !onlyBuildsTransaction(command)
            ? classify(command, executed)
            : BARRIER;
    if (next == BARRIER || lanes.mayStart(next)) {
      if (!beginsBatch(next, repeated)) {
        return dispatcher.dispatch(session, command, asked, target);
      }
      session.connection().executeLater(whenReady); // by then, the rest of the batch is queued
    }
    return dispatcher.dispatch(
        session,
        command,
        asked,
        target,
        checked -> {
          lanes.addQueued(next, checked);
          queued = next;
        });
  }

  /**
   * Whether a write can share a batch with the following one. If it started alone, it would keep
   * the rest of its batch waiting for a round trip.
   */
  private boolean beginsBatch(InFlightCommand write, @Nullable Command following) {
    return following != null
        && write != BARRIER
        && write.mayShareBatchWith(classify(following, null));
  }

  /** Whether a write is followed by the same command with the same key, or by the same script. */
  private boolean isRepeatedWrite(Command command, Command following) {
    return inCluster
        && command.spec() == following.spec()
        && command.spec().changesData()
        && Math.min(command.arguments().length, following.arguments().length) > 1
        && Arrays.equals(command.arguments()[1], following.arguments()[1])
        && mayQueue(command);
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
    if (lanes.isEmpty()) {
      present = mode.get();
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

  /** See {@link ReplyTarget#beforeRetry}. */
  public void beforeRetry(InFlightCommand inFlight, Consumer<Boolean> mayRetry) {
    if (inFlight == BARRIER || inFlight == MESSAGE) {
      mayRetry.accept(true);
    } else {
      lanes.beforeRetry(inFlight, mayRetry);
    }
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
      return atomic(keysOf(transaction), transaction.writes());
    }
    List<Key> keys = keysOf(command);
    if (keys.size() != 1 || spec.transactionRunner() != null) {
      return atomic(keys, spec.changesData());
    }
    Key key = keys.getFirst();
    return present == Mode.STRICT
        ? BARRIER
        : new InFlightCommand(key.slot(), spec.changesData(), key, followsEarlierWrites(spec));
  }

  private InFlightCommand atomic(List<Key> keys, boolean writes) {
    if (keys.isEmpty()) {
      return BARRIER;
    }
    boolean isOfSlot = inCluster && present == Mode.SLOT && !Key.areCrossSlot(keys);
    return new InFlightCommand(
        isOfSlot ? keys.getFirst().slot() : Lanes.ALL_SLOTS, writes, null, false);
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

  /**
   * Whether a command must wait for all earlier writes of its client. That holds for one that adds
   * to a list, sorted set or stream: another client may take the element, and then expect to see
   * those writes.
   */
  private boolean followsEarlierWrites(CommandSpec spec) {
    return switch (spec.group()) {
      case LIST, SORTED_SET, STREAM ->
          inCluster && present != Mode.SLOT && spec.is(CommandFlag.DENYOOM);
      default -> false;
    };
  }
}
