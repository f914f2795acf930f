package dev.rondo.server.command.dispatch;

import static dev.rondo.server.command.table.CommandFlag.ADMIN;
import static dev.rondo.server.command.table.CommandFlag.CONTROLS_TRANSACTION;
import static dev.rondo.server.command.table.CommandFlag.DENYOOM;
import static dev.rondo.server.command.table.CommandFlag.ENDS_TRANSACTION;
import static dev.rondo.server.command.table.CommandFlag.FOR_SUBSCRIBERS;
import static dev.rondo.server.command.table.CommandFlag.KEEPS_CACHING_FLAG;
import static dev.rondo.server.command.table.CommandFlag.MAY_REPLICATE;
import static dev.rondo.server.command.table.CommandFlag.NO_AUTH;
import static dev.rondo.server.command.table.CommandFlag.NO_MULTI;
import static dev.rondo.server.command.table.CommandFlag.READONLY;
import static dev.rondo.server.command.table.CommandFlag.SKIP_MONITOR;
import static dev.rondo.server.command.table.CommandFlag.WRITE;

import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.Keyspace;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.access.AccessControl;
import dev.rondo.server.command.access.Denial;
import dev.rondo.server.command.replies.ErrorReplies;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.command.waiting.Blocking;
import dev.rondo.server.command.waiting.BlockingCall;
import dev.rondo.server.command.waiting.Waiting;
import dev.rondo.server.edge.acl.AccessLog.Context;
import dev.rondo.server.edge.consistency.ConsistencyChoice;
import dev.rondo.server.edge.consistency.ConsistencyPolicy;
import dev.rondo.server.edge.session.ClientPause;
import dev.rondo.server.edge.session.Monitors;
import dev.rondo.server.edge.session.Session;
import dev.rondo.server.edge.session.TrackingOptions;
import dev.rondo.server.edge.session.TransactionState;
import dev.rondo.server.edge.session.WatchedKeys;
import dev.rondo.storage.key.Key;
import java.time.InstantSource;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks a client's request (command, arity, authentication, permissions and limits) and runs it.
 * All connections share one instance; each request is dispatched on its connection's event loop.
 */
public final class Dispatcher {
  /** The outcome of a request. */
  public enum Verdict {
    /**
     * It runs, was queued or was refused: its reply was or will be delivered, or the client is
     * gone.
     */
    ACCEPTED,
    /**
     * Nothing happened: CLIENT PAUSE or eviction holds it back; dispatch it again when {@link
     * ClientPause#whenOver} says so.
     */
    HELD_BACK
  }

  private final CommandTable table;
  private final Keyspace keyspace;
  private final CommandObserver observer;
  private final Monitors monitors;
  private final ClientPause pause;
  private final InstantSource clock;
  private final LongSupplier nanoClock;
  private final Supplier<ConsistencyPolicy> policy;
  private final @Nullable CommandRouting routing;
  private final @Nullable Blocking blocking;
  private final CrossProtocol crossProtocol;
  private final DataLimit dataLimit;
  private final AccessControl access;
  private MinReplicas minReplicas = MinReplicas.NONE;
  private Audit audit = Audit.NONE;
  private @Nullable CommandRouting scriptLines;

  /**
   * Creates a dispatcher that runs all commands locally, has no data limit, and never blocks a
   * client.
   */
  public Dispatcher(
      CommandTable table,
      Keyspace keyspace,
      CommandObserver observer,
      Monitors monitors,
      ClientPause pause,
      InstantSource clock,
      LongSupplier nanoClock,
      Supplier<ConsistencyPolicy> policy) {
    this(
        table,
        keyspace,
        observer,
        monitors,
        pause,
        clock,
        nanoClock,
        policy,
        null,
        null,
        DataLimit.NONE,
        AccessControl.withoutLog());
  }

  /**
   * Creates a dispatcher with routing.
   *
   * @param policy the consistency of requests that specify none; may change
   * @param routing forwards commands to other nodes; null on a single node
   * @param blocking blocks clients; null if all are answered at once
   * @param dataLimit refuses commands that add data
   * @param access checks permissions and logs denials
   */
  public Dispatcher(
      CommandTable table,
      Keyspace keyspace,
      CommandObserver observer,
      Monitors monitors,
      ClientPause pause,
      InstantSource clock,
      LongSupplier nanoClock,
      Supplier<ConsistencyPolicy> policy,
      @Nullable CommandRouting routing,
      @Nullable Blocking blocking,
      DataLimit dataLimit,
      AccessControl access) {
    this.table = table;
    this.keyspace = keyspace;
    this.observer = observer;
    this.monitors = monitors;
    this.pause = pause;
    this.clock = clock;
    this.nanoClock = nanoClock;
    this.policy = policy;
    this.routing = routing;
    this.blocking = blocking;
    this.crossProtocol = new CrossProtocol(clock);
    this.dataLimit = dataLimit;
    this.access = access;
  }

  /**
   * A dispatcher for commands that other nodes forward: it uses their original names, runs them on
   * the given keyspace, and neither forwards nor blocks them.
   */
  public Dispatcher forOtherNodes(Keyspace target) {
    Dispatcher other =
        new Dispatcher(
            table.withOwnNames(),
            target,
            observer,
            monitors,
            pause,
            clock,
            nanoClock,
            policy,
            null,
            null,
            dataLimit,
            access);
    other.minReplicas = minReplicas;
    return other;
  }

  /** Sets the check of {@code min-replicas-to-write}; before the first request. */
  public void minReplicas(MinReplicas check) {
    minReplicas = check;
  }

  /**
   * To be called before the first command. A forwarded one is reported by the node of its client,
   * which knows the user.
   */
  public void audit(Audit reporter) {
    audit = reporter;
  }

  /**
   * Sets what orders a client's writing scripts where nothing is routed; to be called before the
   * first command.
   */
  public void scriptLines(CommandRouting lines) {
    scriptLines = lines;
  }

  /** The state of CLIENT PAUSE. */
  public ClientPause pause() {
    return pause;
  }

  /** The check of {@code min-replicas-to-write}. */
  public MinReplicas minReplicas() {
    return minReplicas;
  }

  /** All commands. */
  public CommandTable table() {
    return table;
  }

  /** The keyspace for commands outside EXEC. */
  public Keyspace keyspace() {
    return keyspace;
  }

  /** Whether commands may be forwarded to other nodes. */
  public boolean routes() {
    return routing != null;
  }

  /** The observer of every command. */
  public CommandObserver observer() {
    return observer;
  }

  /** The clock that durations are measured with, in nanoseconds. */
  public LongSupplier nanoClock() {
    return nanoClock;
  }

  /** Dispatches a request that specifies no consistency. */
  public Verdict dispatch(Session session, Command command, ReplyTarget target) {
    return dispatch(session, command, ConsistencyChoice.NONE, target);
  }

  /**
   * Checks a request, and runs or queues it.
   *
   * @param asked the consistency that the request specifies
   */
  public Verdict dispatch(
      Session session, Command command, ConsistencyChoice asked, ReplyTarget target) {
    CommandSpec spec = command.spec();
    byte[][] arguments = command.arguments();
    if (!command.isKnown() && CrossProtocol.isHttp(arguments[0])) {
      crossProtocol.close(session.connection());
      return Verdict.ACCEPTED;
    }
    if (!command.isKnown()) {
      return refuse(session, null, UnknownCommand.reply(table, arguments), target);
    }
    session.activity().started(spec.name());
    String refusal = refusal(session, command);
    if (refusal != null) {
      return refuse(session, spec, refusal, target);
    }
    TransactionState transaction = session.multi().transaction();
    if (isHeldBack(session, command)) {
      return Verdict.HELD_BACK;
    }
    if (transaction != null && !spec.is(CONTROLS_TRANSACTION)) {
      // in a cluster the node that runs the transaction decides
      if (routing == null && refusesData(session)) {
        return refuse(session, spec, DataLimit.REFUSAL, target);
      }
      return queue(session, transaction, command, target);
    }
    if (session.caching().tracking() != null) {
      track(session, command);
    }
    start(session, command, asked.orElse(session.levels().ownConsistency()), target);
    return Verdict.ACCEPTED;
  }

  /**
   * @param chosen the levels of the request and of the connection
   */
  private void start(
      Session session, Command command, ConsistencyChoice chosen, ReplyTarget target) {
    boolean isReadOnly = session.levels().readOnly();
    Consistency consistency =
        consistency(
            session, isReadOnly ? chosen.orElse(policy.get().ofReadOnly()) : chosen, command);
    StaleRead stale = null;
    if (isReadOnly && routing != null && command.is(READONLY)) {
      Consistency lower =
          consistency(session, chosen.orElse(ConsistencyChoice.STALE_READS), command);
      if (!lower.equals(consistency)) {
        stale = new StaleRead(this, routing, command, session, consistency, lower, target);
      }
    }
    Waiting waiting = command.spec().waiting();
    if (waiting == null || blocking == null || !waiting.waits(command.arguments())) {
      route(command, session, consistency, stale == null ? target : stale);
    } else {
      Consistency now = stale == null ? consistency : stale.possibleNow();
      blocking.run(new BlockingCall(this, command, waiting, session, now, target));
    }
  }

  /**
   * Tracks the keys that a client with client-side caching is about to read. For a script these are
   * all declared keys, because its actual reads are known too late.
   */
  private void track(Session session, Command command) {
    TrackingOptions options = session.caching().tracking();
    if (options != null && options.remembers(session.caching().cachingGiven())) {
      session
          .caching()
          .reading(
              keys(
                  session,
                  command,
                  each -> each.is(READONLY) || each.spec().transactionRunner() != null));
    }
    if (!command.is(KEEPS_CACHING_FLAG)) {
      session.caching().cachingGiven(false);
    }
  }

  /** Runs a checked command on the node that is responsible for it. */
  public void route(Command command, Session session, Consistency consistency, ReplyTarget target) {
    if (routing != null) {
      routing.route(this, command, session, consistency, target);
    } else if (scriptLines != null && command.spec().isWritingScript()) {
      scriptLines.route(this, command, session, consistency, target);
    } else {
      runHere(command, session, consistency, target);
    }
  }

  /** Runs a checked command on this node, unless the data limit refuses it. */
  public void runHere(
      Command command, Session session, Consistency consistency, ReplyTarget target) {
    boolean mayAddData = command.is(DENYOOM) || command.is(ENDS_TRANSACTION);
    if (mayAddData
        && refusesData(session)
        && running(session, command).anyMatch(each -> each.is(DENYOOM))) {
      refuse(session, command.spec(), DataLimit.REFUSAL, target);
    } else {
      run(command, session, keyspace, consistency, target);
    }
  }

  /** The commands that a request runs: for EXEC the queued ones, otherwise its own. */
  private Stream<Command> running(Session session, Command command) {
    TransactionState transaction = session.multi().transaction();
    return command.is(ENDS_TRANSACTION) && transaction != null
        ? transaction.queue().stream().map(table::command)
        : Stream.of(command);
  }

  /**
   * Whether commands that add data to a client's database are refused now, with {@link
   * DataLimit#REFUSAL}.
   */
  public boolean refusesData(Session session) {
    return dataLimit.isSet() && dataLimit.refuses(session.database());
  }

  /** Checks permissions and logs denials. */
  public AccessControl access() {
    return access;
  }

  /** The data limit, which also records key accesses for eviction. */
  public DataLimit dataLimit() {
    return dataLimit;
  }

  /** Resolves the level. In order of precedence: request, connection, user, key pattern, server. */
  private Consistency consistency(Session session, ConsistencyChoice chosen, Command command) {
    ConsistencyPolicy now = policy.get();
    ConsistencyChoice requested = chosen.orElse(now.ofUser(session.access().user()));
    Consistency levels =
        now.decide(
            requested,
            now.dependsOnKeys(requested) ? keys(session, command, any -> true) : List.of());
    return command.is(ENDS_TRANSACTION)
        ? now.withSerialKeys(levels, session.multi().watched().keys())
        : levels;
  }

  /** The keys of some of the commands that a request runs. */
  private List<byte[]> keys(Session session, Command command, Predicate<Command> chosen) {
    return running(session, command)
        .filter(chosen)
        .flatMap(each -> each.keys(session.database()).stream())
        .map(Key::bytes)
        .toList();
  }

  /** The policy for requests that specify no consistency. */
  public ConsistencyPolicy consistencyPolicy() {
    return policy.get();
  }

  /** Replies with the error for a failure to a command that passed the checks but cannot run. */
  public void refuse(Command command, Throwable cause, ReplyTarget target) {
    String error = ErrorReplies.textOf(cause);
    observer.rejected(command.spec(), error);
    target.deliverFailure(cause, out -> out.error(Bytes.of(error)));
  }

  /**
   * Runs a checked command on the given keyspace; EXEC passes that of its transaction. An exception
   * from the handler becomes the error reply.
   */
  public void run(
      Command command,
      Session session,
      Keyspace onKeyspace,
      Consistency consistency,
      ReplyTarget target) {
    Invocation call = new Invocation(this, command, session, onKeyspace, consistency, target);
    try {
      command.spec().handler().handle(call);
    } catch (RuntimeException e) {
      call.fail(e);
    }
  }

  /** Sends a command to MONITOR clients early, so that it precedes the commands it runs. */
  public void show(Invocation call) {
    if (!monitors.isEmpty()) {
      monitors.feed(call.session(), call.spec().shown(call.arguments()));
    }
  }

  /**
   * Shows to the monitors a client's command that another node ran. The statistics count it on that
   * node only.
   *
   * @param reply as that node encoded it
   */
  public void ranElsewhere(Command command, Session session, byte[] reply) {
    CommandSpec spec = command.spec();
    byte[][] arguments = command.arguments();
    spec.afterForwarding().ran(arguments, session, reply);
    if (reply.length > 0 && reply[0] == '+') {
      audit.ran(spec, arguments, session);
    }
    if (!monitors.isEmpty() && !spec.is(ADMIN)) {
      monitors.feed(session, spec.shown(arguments));
    }
  }

  /** Records in the statistics that a script's command was rejected. */
  public void rejected(@Nullable CommandSpec spec, String error) {
    observer.rejected(spec, error);
  }

  /** Records a finished command in the statistics, and shows it to the monitors. */
  public void completed(Invocation call, long elapsedNanos, @Nullable String error) {
    observer.completed(call, elapsedNanos, error);
    CommandSpec spec = call.spec();
    if (error == null) {
      audit.ran(spec, call.arguments(), call.session());
    }
    if (!monitors.isEmpty() && !spec.is(ADMIN) && !spec.is(SKIP_MONITOR)) {
      monitors.feed(call.session(), spec.shown(call.arguments()));
    }
  }

  private @Nullable String refusal(Session session, Command command) {
    CommandSpec spec = command.spec();
    if (!command.hasArity()) {
      return CommandException.wrongArity(spec.name()).reply();
    }
    if (session.access().mustAuthenticate() && !spec.is(NO_AUTH)) {
      return "NOAUTH Authentication required.";
    }
    if (session.multi().transaction() != null && spec.is(NO_MULTI)) {
      return "ERR Command not allowed inside a transaction";
    }
    Denial denial =
        session.access().isCheckedElsewhere()
            ? null
            : AccessControl.denial(session.access().account(), command);
    if (denial != null) {
      access.refused(
          session,
          denial,
          session.multi().transaction() == null ? Context.TOPLEVEL : Context.MULTI);
      return denial.reply();
    }
    if (minReplicas.isSet()
        && running(session, command)
            .anyMatch(each -> minReplicas.refuses(each, session.database()))) {
      return MinReplicas.REFUSAL;
    }
    if (session.isSubscriber() && !spec.is(FOR_SUBSCRIBERS)) {
      return ("ERR Can't execute '%s': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET"
              + " are allowed in this context")
          .formatted(spec.name());
    }
    if (session.monitor() && (spec.is(WRITE) || spec.is(READONLY) || spec.is(MAY_REPLICATE))) {
      return "ERR Replica can't interact with the keyspace";
    }
    if (session.wantsDebugger() && spec.group() == CommandGroup.SCRIPTING && spec.hasKeys()) {
      return "ERR there is no debugger, and SCRIPT DEBUG has asked for one";
    }
    return null;
  }

  /** A monitor counts as a replica, and those are never held back. */
  private boolean isHeldBack(Session session, Command command) {
    CommandSpec spec = command.spec();
    if (pause.awaitsStart() && routing != null && spec.needsKeyspace()) {
      return true;
    }
    TransactionState transaction = session.multi().transaction();
    if (dataLimit.isSet()
        && transaction == null
        && spec.is(DENYOOM)
        && dataLimit.holdsBack(session.database())) {
      return true;
    }
    return switch (pause.mode()) {
      case NONE -> false;
      case ALL -> !session.monitor();
      case WRITE ->
          command.mayWrite()
              || (spec.is(ENDS_TRANSACTION) && transaction != null && transaction.writes());
    };
  }

  private Verdict queue(
      Session session, TransactionState transaction, Command command, ReplyTarget target) {
    if (!transaction.isAborted()
        && !session.connection().holdQueued(TransactionState.memoryOf(command.arguments()))) {
      return refuse(
          session,
          command.spec(),
          "ERR node-memory has no room for the commands of the transaction",
          target);
    }
    transaction.add(command.arguments(), command.mayWrite());
    session.multi().transactionChanged();
    target.deliver(out -> out.simple("QUEUED"));
    return Verdict.ACCEPTED;
  }

  private Verdict refuse(
      Session session, @Nullable CommandSpec spec, String error, ReplyTarget target) {
    TransactionState transaction = session.multi().transaction();
    if (transaction != null) {
      transaction.rejectOne();
    }
    String replyText = error;
    if (spec != null && spec.is(ENDS_TRANSACTION)) {
      session.multi().transaction(null);
      session.multi().watched(WatchedKeys.NONE);
      replyText = ErrorReplies.execAbort(error);
    }
    byte[] reply = Bytes.of(replyText);
    observer.rejected(spec, replyText);
    target.deliverFailure(new CommandException(replyText), out -> out.error(reply));
    return Verdict.ACCEPTED;
  }
}
