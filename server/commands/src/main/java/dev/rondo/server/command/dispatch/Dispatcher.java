package dev.rondo.server.command.dispatch;

import static dev.rondo.server.command.table.CommandFlag.CONTROLS_TRANSACTION;
import static dev.rondo.server.command.table.CommandFlag.DENYOOM;
import static dev.rondo.server.command.table.CommandFlag.ENDS_TRANSACTION;
import static dev.rondo.server.command.table.CommandFlag.KEEPS_CACHING_FLAG;
import static dev.rondo.server.command.table.CommandFlag.READONLY;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.replies.ErrorReplies;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.CommandTable;
import dev.rondo.server.command.waiting.Waiting;
import dev.rondo.server.config.consistency.ConsistencyChoice;
import dev.rondo.server.config.consistency.ConsistencyPolicy;
import dev.rondo.server.session.ChosenLevels;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.TrackingOptions;
import dev.rondo.server.session.TransactionState;
import dev.rondo.storage.key.Key;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks a client's request (command, arity, authentication, permissions and limits) and runs it.
 * All connections share one instance; each request is dispatched on its connection's event loop.
 */
public final class Dispatcher implements CommandContext {
  /** The error of a request that {@link ReplyTarget#isOverdue is overdue}. */
  public static final String OVERDUE =
      "BUSY the request has waited longer than max-request-wait, nothing was done";

  /** The error of a request that {@link ReplyTarget#isCancelled is cancelled}. */
  public static final String CANCELLED =
      "CLUSTERDOWN an earlier command of the connection has failed, nothing was done";

  private final CommandTable table;
  private final Keyspace keyspace;
  private final CommandChecks checks;
  private final CommandReports reports;
  private final Supplier<ConsistencyPolicy> policy;
  private final CommandRouting routing;
  private final @Nullable Blocking blocking;

  /**
   * @param policy the consistency of requests that specify none; may change
   * @param blocking blocks clients; null if all are answered at once
   */
  public Dispatcher(
      CommandTable table,
      Keyspace keyspace,
      CommandChecks checks,
      CommandReports reports,
      Supplier<ConsistencyPolicy> policy,
      CommandRouting routing,
      @Nullable Blocking blocking) {
    this.table = table;
    this.keyspace = keyspace;
    this.checks = checks;
    this.reports = reports;
    this.policy = policy;
    this.routing = routing;
    this.blocking = blocking;
  }

  /** A dispatcher that runs all commands on this node, and never blocks a client. */
  public static Dispatcher local(
      CommandTable table,
      Keyspace keyspace,
      CommandChecks checks,
      CommandReports reports,
      Supplier<ConsistencyPolicy> policy) {
    return new Dispatcher(table, keyspace, checks, reports, policy, LocalRouting.DIRECT, null);
  }

  /**
   * A dispatcher for commands that other nodes forward: it uses their original names, and neither
   * forwards nor blocks them.
   */
  public Dispatcher forOtherNodes() {
    return local(table.withOwnNames(), keyspace, checks, reports.forOtherNodes(), policy);
  }

  /** This dispatcher for commands on other keys than the node's usual ones; it forwards none. */
  public Dispatcher on(Keyspace other) {
    return local(table, other, checks, reports, policy);
  }

  @Override
  public CommandChecks checks() {
    return checks;
  }

  @Override
  public CommandReports reports() {
    return reports;
  }

  @Override
  public CommandTable table() {
    return table;
  }

  @Override
  public Keyspace keyspace() {
    return keyspace;
  }

  @Override
  public FanOut fanOut() {
    return routing.fanOut();
  }

  public Batching batching() {
    return routing.batching();
  }

  /** Whether commands may be forwarded to other nodes. */
  public boolean routes() {
    return routing.forwards();
  }

  @Override
  public @Nullable BitSet coveredSlots(Command command, Session session) {
    return routing.coveredSlots(command, session);
  }

  /** Dispatches a request that specifies no consistency. */
  public RequestOutcome dispatch(Session session, Command command, ReplyTarget target) {
    return dispatch(session, command, ConsistencyChoice.NONE, target);
  }

  @Override
  public RequestOutcome dispatch(
      Session session, Command command, ConsistencyChoice asked, ReplyTarget target) {
    return dispatch(session, command, asked, target, null);
  }

  /**
   * Checks a request, and runs or queues it.
   *
   * @param queue takes the request if it passes the checks; null to run it at once
   */
  public RequestOutcome dispatch(
      Session session,
      Command command,
      ConsistencyChoice asked,
      ReplyTarget target,
      @Nullable Consumer<CheckedCommand> queue) {
    CommandSpec spec = command.spec();
    byte[][] arguments = command.arguments();
    if (!command.isKnown() && checks.closeIfHttp(session, command)) {
      return RequestOutcome.ACCEPTED;
    }
    if (!command.isKnown()) {
      String error = command.refusal();
      return refuse(
          session, null, error != null ? error : UnknownCommand.reply(table, arguments), target);
    }
    session.activity().started(spec.name());
    String refusal = checks.refusal(session, command, table);
    if (refusal != null) {
      return refuse(session, spec, refusal, target);
    }
    TransactionState transaction = session.multi().transaction();
    if (checks.isHeldBack(session, command, routes())) {
      return RequestOutcome.HELD_BACK;
    }
    if (target.isCancelled() && mayBeShed(spec)) {
      return refuse(session, spec, CANCELLED, target);
    }
    if (target.isOverdue() && mayBeShed(spec)) {
      return refuse(session, spec, OVERDUE, target);
    }
    if (transaction != null && !spec.is(CONTROLS_TRANSACTION)) {
      // in a cluster the node that runs the transaction decides
      if (!routes() && checks.refusesData(session)) {
        return refuse(session, spec, DataLimit.REFUSAL, target);
      }
      return queue(session, transaction, command, target);
    }
    if (session.caching().tracking() != null) {
      track(session, command);
    }
    ChosenLevels levels = session.levels();
    if (transaction == null && spec.is(CONTROLS_TRANSACTION)) {
      levels.ofTransaction(asked); // EXEC does the work, so it gets the levels of MULTI
    }
    ConsistencyChoice ofRequest = transaction == null ? asked : levels.ofTransaction();
    start(session, command, ofRequest.orElse(levels.ownConsistency()), target, queue);
    return RequestOutcome.ACCEPTED;
  }

  /**
   * Runs a command that another node has checked and forwarded. Only the checks that depend on this
   * node's state are repeated.
   *
   * @param chosen the levels that the other node has resolved
   */
  public RequestOutcome runForwarded(
      Session session, Command command, Consistency chosen, ReplyTarget target) {
    String refusal = checks.refusalOfForwarded(session, command);
    if (refusal != null) {
      refuse(command, CommandException.refusal(refusal), target);
    } else if (checks.holdsBackForwarded(session, command)) {
      return RequestOutcome.HELD_BACK;
    } else {
      ConsistencyPolicy now = policy.get();
      Consistency levels =
          now.hasSerialKeys()
              ? now.withSerialKeys(chosen, command.keys(session.database()))
              : chosen;
      runHere(command, session, levels, target);
    }
    return RequestOutcome.ACCEPTED;
  }

  /**
   * Whether an overdue or cancelled command may be refused. Commands that change the connection's
   * state may not, because later commands rely on that state. Administrative commands may not,
   * because operators need them during an overload.
   */
  private static boolean mayBeShed(CommandSpec spec) {
    return spec.is(ENDS_TRANSACTION)
        || spec.publishes()
        || (spec.needsKeyspace()
            && !spec.is(CONTROLS_TRANSACTION)
            && !spec.is(CommandFlag.ADMIN)
            && spec.group() != CommandGroup.PUBSUB);
  }

  /** Refuses a queued command that is overdue or cancelled. */
  public void shed(CheckedCommand queued) {
    String reason = queued.target().isCancelled() ? CANCELLED : OVERDUE;
    String error = queued.transaction() == null ? reason : ErrorReplies.execAbort(reason);
    refuse(queued.command(), CommandException.refusal(error), queued.target());
  }

  /**
   * @param chosen the levels of the request and of the connection
   */
  private void start(
      Session session,
      Command command,
      ConsistencyChoice chosen,
      ReplyTarget target,
      @Nullable Consumer<CheckedCommand> queue) {
    boolean isReadOnly = session.levels().readOnly();
    Consistency consistency =
        consistency(
            session, isReadOnly ? chosen.orElse(policy.get().ofReadOnly()) : chosen, command);
    String moved =
        session.connection().isDirect() ? routing.redirection(command, session, consistency) : null;
    if (moved != null) {
      refuse(session, command.spec(), moved, target);
      return;
    }

    Waiting waiting = command.spec().waiting();
    if (queue != null) {
      CheckedCommand checked =
          new CheckedCommand(
              this, command, session.multi().transaction(), session, consistency, target);
      session.multi().transaction(null);
      routing.batching().queued(checked);
      queue.accept(checked);
    } else if (waiting == null || blocking == null || !waiting.waits(command.arguments())) {
      route(command, session, consistency, target);
    } else {
      command.waitsOnPurpose(); // the command may have to wait behind other clients at once
      blocking.run(this, command, waiting, session, consistency, target);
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
    routing.route(this, command, session, consistency, target);
  }

  /** Runs a checked command on this node, unless the data limit refuses it. */
  public void runHere(
      Command command, Session session, Consistency consistency, ReplyTarget target) {
    boolean mayAddData = command.is(DENYOOM) || command.is(ENDS_TRANSACTION);
    if (mayAddData
        && checks.refusesData(session)
        && table.running(session, command).anyMatch(each -> each.is(DENYOOM))) {
      if (command.is(ENDS_TRANSACTION)) {
        refuse(session, command.spec(), DataLimit.REFUSAL, target);
      } else {
        // does not abort an open MULTI, which belongs to later commands of the pipeline
        refuse(command, CommandException.refusal(DataLimit.REFUSAL), target);
      }
    } else {
      run(command, session, keyspace, consistency, target);
    }
  }

  /** Resolves the level. In order of precedence: request, connection, user, key pattern, server. */
  private Consistency consistency(Session session, ConsistencyChoice chosen, Command command) {
    ConsistencyPolicy now = policy.get();
    ConsistencyChoice requested = chosen.orElse(now.ofUser(session.access().user()));
    Consistency levels =
        now.decide(
            requested,
            now.dependsOnKeys(requested) ? keys(session, command, _ -> true) : List.of());
    return command.is(ENDS_TRANSACTION)
        ? now.withSerialKeys(levels, session.multi().watched().keys())
        : levels;
  }

  /** The keys of those commands of a request that {@code chosen} selects. */
  private List<byte[]> keys(Session session, Command command, Predicate<Command> chosen) {
    return table
        .running(session, command)
        .filter(chosen)
        .flatMap(each -> each.keys(session.database()).stream())
        .map(Key::bytes)
        .toList();
  }

  @Override
  public ConsistencyPolicy consistencyPolicy() {
    return policy.get();
  }

  @Override
  public void refuse(Command command, Throwable cause, ReplyTarget target) {
    String error = ErrorReplies.textOf(cause);
    reports.rejected(command.spec(), error);
    target.deliverFailure(cause, out -> out.error(Bytes.of(error)));
  }

  @Override
  public void run(
      Command command,
      Session session,
      Keyspace onKeyspace,
      Consistency consistency,
      ReplyTarget target) {
    Invocation call = new Invocation(this, command, session, onKeyspace, consistency, target);
    try {
      KeyLimit.check(command, session.database());
      command.spec().handler().handle(call);
    } catch (RuntimeException e) {
      call.fail(e);
    }
  }

  private RequestOutcome queue(
      Session session, TransactionState transaction, Command command, ReplyTarget target) {

    transaction.add(command.arguments(), command.mayWrite());
    session.multi().transactionChanged();
    target.deliver(out -> out.simple("QUEUED"));
    return RequestOutcome.ACCEPTED;
  }

  private RequestOutcome refuse(
      Session session, @Nullable CommandSpec spec, String error, ReplyTarget target) {
    TransactionState transaction = session.multi().transaction();
    if (transaction != null) {
      transaction.rejectOne();
    }
    String replyText = error;
    if (spec != null && spec.is(ENDS_TRANSACTION)) {
      session.multi().transaction(null);
      session.multi().unwatch();
      replyText = ErrorReplies.execAbort(error);
    }
    if (session.multi().transaction() == null && (spec == null || !spec.is(KEEPS_CACHING_FLAG))) {
      session.caching().cachingGiven(false);
    }
    byte[] reply = Bytes.of(replyText);
    reports.rejected(spec, replyText);
    target.deliverFailure(CommandException.refusal(replyText), out -> out.error(reply));
    return RequestOutcome.ACCEPTED;
  }
}
