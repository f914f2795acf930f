package dev.rondo.server.routing;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.EarlyReply;
import dev.rondo.cluster.data.keyspace.Fence;
import dev.rondo.cluster.data.keyspace.LargeCommandException;
import dev.rondo.cluster.data.keyspace.RetryGuard;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.transport.Handlers;
import dev.rondo.cluster.network.transport.MalformedMessageException;
import dev.rondo.cluster.request.forward.ForwardHandler;
import dev.rondo.cluster.upgrade.Feature;
import dev.rondo.cluster.upgrade.KeptFor;
import dev.rondo.resp.ReplyBuffer;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.resp.RequestLimits;
import dev.rondo.resp.RespVersion;
import dev.rondo.server.acl.Account;
import dev.rondo.server.acl.ForeignAccounts;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.dispatch.DataLimit;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.dispatch.RequestOutcome;
import dev.rondo.server.command.replies.ErrorReplies;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.transactions.QueuedTransaction;
import dev.rondo.server.command.transactions.QueuedTransaction.Queued;
import dev.rondo.server.command.transactions.QueuedTransaction.Replies;
import dev.rondo.server.routing.peer.Arrival;
import dev.rondo.server.routing.peer.ForwardCodec;
import dev.rondo.server.routing.peer.ForwardReplyCodec;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.ForwardRequest.Caller;
import dev.rondo.server.routing.peer.ForwardRequest.LongRead;
import dev.rondo.server.routing.peer.ForwardRequest.NextPart;
import dev.rondo.server.routing.peer.ForwardRequest.NoLoop;
import dev.rondo.server.routing.peer.ForwardRequest.Transaction;
import dev.rondo.server.routing.peer.ForwardedErrors;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.server.routing.peer.RequestChecks;
import dev.rondo.server.routing.peer.RequestHandlers;
import dev.rondo.server.routing.peer.RoutingSettings;
import dev.rondo.server.routing.peer.TimedAnswers;
import dev.rondo.server.routing.scan.KeyspaceService;
import dev.rondo.server.routing.tracking.RemoteTracking;
import dev.rondo.server.session.AbsentConnection;
import dev.rondo.server.session.ClientMemory;
import dev.rondo.server.session.Session;
import dev.rondo.server.session.Timeline;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Stage;
import dev.rondo.storage.WriteOutcome;
import dev.rondo.storage.key.Key;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the commands that other nodes forward to this one, and passes other requests to the features
 * that registered them. Thread-safe. The transport commits before it sends a reply that needs it.
 *
 * <p>Nothing is forwarded again: a request for another coordinator fails, and names that node. Only
 * commands that a router would forward are accepted.
 */
public final class ForwardService implements ForwardHandler {
  private static final Logger LOG = LoggerFactory.getLogger(ForwardService.class);

  /** Client ids begin at 1; a client of another node has none here. */
  private static final long NO_CLIENT_ID = 0;

  private static final byte[] NOTHING = {};

  /** Each thread's buffer for encoding a reply. It is empty between replies. */
  private final ThreadLocal<ReplyWriter> scratch;

  private final ForwardedMemory memory;

  private final ClusterState state;

  /** Runs commands on the cluster's keyspace. */
  private final Dispatcher coordinating;

  private final Replica replica;
  private final RemoteTracking remoteTracking;
  private final ForeignAccounts accounts = new ForeignAccounts();
  private final Account unrestricted = Account.unrestricted();

  @KeptFor(version = 12)
  private final ForwardedOrders orders = new ForwardedOrders();

  private final LongReplies longReplies;
  private final InstantSource clock;
  private final int databases;
  private final Supplier<RequestLimits> limits;
  private final RoutingSettings settings;
  private final Handlers<ForwardRequest, Arrival, Completion<byte[]>> handlers;
  private final RequestChecks checks;

  /**
   * @param dispatcher the dispatcher of this node's clients
   * @param replica this node's own copies
   * @param databases the number of databases
   * @param limits the size limits of a command, as if it came from a client
   */
  public ForwardService(
      Peers peers,
      Dispatcher dispatcher,
      Replica replica,
      PeerServices services,
      InstantSource clock,
      int databases,
      Supplier<RequestLimits> limits) {
    this.state = peers.state();
    this.coordinating = dispatcher.forOtherNodes();

    ClientMemory account = dispatcher.checks().memory();
    this.memory = new ForwardedMemory(account, coordinating.table());
    this.scratch =
        ThreadLocal.withInitial(
            () -> new ReplyWriter(new ReplyBuffer(null, account), RespVersion.RESP2));
    this.replica = replica;
    this.remoteTracking = services.tracking();
    this.clock = clock;
    this.databases = databases;
    this.limits = limits;
    this.settings = peers.settings();
    this.longReplies = new LongReplies(clock, replica::nextHybridTime);
    this.checks = new RequestChecks(dispatcher.checks().pause(), clock, databases);
    this.handlers = handlers(services);
  }

  /** Ends the long replies that clients have stopped reading; called periodically. */
  public void tick() {
    longReplies.tick();
  }

  /**
   * Runs a request of another node; see {@link ForwardHandler}. Fails with UNAVAILABLE when nothing
   * was done and another node may be asked: the request was not understood, this node does not hold
   * the keys any more, too few replicas can be reached.
   */
  @Override
  public void run(
      byte[] command, int timeoutMillis, long lateMillis, Fence fence, Completion<byte[]> done) {
    try {
      Arrival arrival = new Arrival(clock.millis(), timeoutMillis, lateMillis, fence, 0);
      handle(arrival, ForwardCodec.decode(command, limits.get()), command.length, done);
    } catch (MalformedMessageException e) {
      LOG.warn("another node sent an invalid request: {}", e.getMessage());
      done.failure(ClusterException.unavailable("a node cannot decode the forwarded request"));
    }
  }

  private void handle(Arrival at, ForwardRequest request, int bytes, Completion<byte[]> done) {
    memory.run(request, bytes, done, charged -> handlers.handle(at, request, charged));
  }

  @Override
  public void prefetch(List<byte[]> commands) {
    List<Key> keys = new ArrayList<>(commands.size());
    for (byte[] command : commands) {
      Key key = ForwardCodec.guessKey(command);
      if (key != null && key.database() < databases) {
        keys.add(key);
      }
    }
    coordinating.keyspace().prefetch(keys, true);
  }

  private Handlers<ForwardRequest, Arrival, Completion<byte[]>> handlers(PeerServices services) {
    RequestHandlers table = new RequestHandlers();
    remoteTracking.addHandlers(table);
    new UseService(replica.store(), coordinating.checks().dataLimit(), checks).addHandlers(table);
    new KeyspaceService(services.keys(), services.awaited(), checks).addHandlers(table);
    services.subscribers().addHandlers(table);
    services.exchange().addHandlers(table);
    return table
        .on(
            ForwardRequest.Command.class,
            (at, command, done) -> command(at, command, coordinating, done))
        .on(ForwardRequest.UnderLock.class, this::underLock)
        .on(Transaction.class, this::transaction)
        .on(
            ForwardRequest.DivisibleBatch.class,
            (at, batch, done) -> batch(at, batch, coordinating, done))
        .on(NoLoop.class, this::noLoop)
        .on(ForwardRequest.ByHash.class, this::byHash)
        .on(LongRead.class, this::longRead)
        .on(NextPart.class, (_, next, done) -> longReplies.next(next.number(), done))
        .complete();
  }

  private void noLoop(Arrival at, NoLoop noLoop, Completion<byte[]> done) {
    ForwardRequest request = ForwardCodec.decode(noLoop.request(), limits.get());
    if (!(request instanceof ForwardRequest.OfClient
        || request instanceof ForwardRequest.UnderLock)) {
      throw new MalformedMessageException("NOLOOP for a request that is no command");
    }
    long origin = remoteTracking.beginOrigin();
    Completion<byte[]> withChanges =
        Completions.of(
            reply -> done.success(NoLoopForwarder.encode(remoteTracking.endOrigin(origin), reply)),
            cause -> {
              remoteTracking.endOrigin(origin);
              done.failure(cause);
            });
    try {
      handle(
          new Arrival(at.millis(), at.timeoutMillis(), at.lateMillis(), at.fence(), origin),
          request,
          noLoop.request().length,
          withChanges);
    } catch (MalformedMessageException e) {
      remoteTracking.endOrigin(origin);
      throw e;
    }
  }

  /**
   * Runs a request whose scripts are named by their hashes. All scripts are taken from the cache
   * first, so that none can turn out to be missing after others have run.
   */
  private void byHash(Arrival at, ForwardRequest.ByHash byHash, Completion<byte[]> done) {
    if (!(ForwardCodec.decode(byHash.request(), limits.get())
        instanceof ForwardRequest.OfClient request)) {
      throw new MalformedMessageException("hashes of scripts in a request that is no command");
    }
    List<Command> missing = new ArrayList<>(0);
    ForwardRequest withScripts = request.map(arguments -> withScript(arguments, missing));
    if (missing.isEmpty()) {
      handle(at, withScripts, byHash.request().length, done);
    } else {
      done.success(NOTHING);
    }
  }

  private byte[][] withScript(byte[][] arguments, List<Command> missing) {
    Command command = coordinating.table().command(arguments);
    if (!command.spec().namesScript() || !command.hasArity()) {
      return arguments;
    }
    byte[][] withText = command.spec().forwarded(arguments);
    if (coordinating.table().command(withText).spec().namesScript()) {
      missing.add(command);
    }
    return withText;
  }

  private void underLock(Arrival at, ForwardRequest.UnderLock locked, Completion<byte[]> done) {
    Function<Caller, Dispatcher> runner =
        caller -> RoutedCall.under(locked.lock(), coordinating, caller.consistency());
    switch (ForwardCodec.decode(locked.request(), limits.get())) {
      case ForwardRequest.Command command ->
          command(at, command, runner.apply(command.caller()), done);
      case ForwardRequest.DivisibleBatch batch ->
          batch(at, batch, runner.apply(batch.caller()), done);
      default -> throw new MalformedMessageException("a lock for a request that is no command");
    }
  }

  // One command.

  @SuppressWarnings("ReferenceEquality") // identity is meant
  private void command(
      Arrival at, ForwardRequest.Command command, Dispatcher runner, Completion<byte[]> done) {
    boolean isLocked = runner != coordinating;
    Command own = coordinating.table().command(command.arguments());
    CommandSpec spec = own.spec();
    if (!mayBeForwarded(spec)) {
      throw new MalformedMessageException("this command cannot be forwarded");
    }
    if (!isLocked && hasShed(own, command.caller())) {
      done.failure(ClusterException.unavailable("the node has passed the slot's lease on"));
      return;
    }
    if (spec.hasKeys() && !spec.is(CommandFlag.FOR_DOCTOR)) {
      var _ = own.timedBy(new Timeline(coordinating.reports().nanoClock()));
    }
    Session session = session(at, command.caller());
    if (spec.is(CommandFlag.EVERYWHERE)) {
      session.fence(Fence.NONE); // the other nodes have run it, so this one must follow
    }
    noteOtherAttempt(
        session, command.caller(), spec.changesData() && own.isIdempotent(), at.lateMillis());
    dispatch(
        runner,
        session,
        own,
        command.caller(),
        at.deadlineMillis(),
        target(session, own, command.caller(), isLocked, done),
        done);
  }

  /**
   * Whether a read was meant for a lease that this node has given up. The sender can read from the
   * replicas faster than this lagging node could.
   */
  private boolean hasShed(Command command, Caller caller) {
    if (!state.isLagging(state.self())
        || !command.is(CommandFlag.READONLY)
        || !command.hasArity()) {
      return false;
    }
    List<Key> keys = command.keys(caller.database());
    if (keys.size() != 1) {
      return false;
    }
    int slot = keys.getFirst().slot();
    List<NodeId> replicas = state.replicas(slot);
    return !state.accepts(state.self(), slot)
        && state.isAnsweredByLeaseholder(caller.consistency().read(), replicas)
        && !state.self().equals(state.preferred(slot, replicas));
  }

  private void longRead(Arrival at, LongRead read, Completion<byte[]> done) {
    ForwardRequest.Command command = read.command();
    Command own = coordinating.table().command(command.arguments());
    if (!mayBeForwarded(own.spec()) || !own.is(CommandFlag.READONLY)) {
      throw new MalformedMessageException("this command is no read");
    }
    Session session = session(at, command.caller());
    dispatch(
        coordinating,
        session,
        own,
        command.caller(),
        at.deadlineMillis(),
        longReplies.target(reply -> encode(reply, session), done),
        done);
  }

  private static boolean mayBeForwarded(CommandSpec spec) {
    return spec.is(CommandFlag.FOR_DOCTOR)
        || spec.is(CommandFlag.EVERYWHERE)
        || (Router.mayRunElsewhere(spec) && !spec.is(CommandFlag.ONE_NODE_ONLY));
  }

  private void dispatch(
      Dispatcher runner,
      Session session,
      Command command,
      Caller caller,
      long deadlineMillis,
      ReplyTarget target,
      Completion<byte[]> done) {
    RequestOutcome verdict = runner.runForwarded(session, command, caller.consistency(), target);
    if (verdict == RequestOutcome.HELD_BACK) {
      if (command.spec().takesTurn()) {
        session.reserveTurn(); // the client's next write may not be held back
      }
      checks.afterPause(
          deadlineMillis,
          () -> dispatch(runner, session, command, caller, deadlineMillis, target, done),
          Completions.after(session::endReservedTurn, done));
    } else {
      session.endReservedTurn(); // a refused command has not taken the turn
    }
  }

  private ReplyTarget target(
      Session session, Command command, Caller caller, boolean isLocked, Completion<byte[]> done) {
    return new ReplyTarget() {
      // A read under a lock cannot be repeated in parts, so its reply may be long.
      @Override
      public boolean isRemote() {
        return !isLocked;
      }

      @Override
      public boolean isAbandoned() {
        return done.isAbandoned();
      }

      @Override
      public @Nullable EarlyReply earlyReply() {
        return EarlyReply.of(done);
      }

      @Override
      public boolean writesAtOnce() {
        return true;
      }

      @Override
      public void deliver(Reply reply) {
        answer(reply, WriteOutcome.UNKNOWN); // a script may return an error after its writes
      }

      private void answer(Reply reply, WriteOutcome ofError) {
        byte[] encoded;
        try {
          encoded = encode(reply, session);
        } catch (RuntimeException e) {
          LOG.error("a reply for another node could not be written", e);
          done.failure(e);
          return;
        }
        boolean hasOutcome = ForwardedErrors.isError(encoded);
        byte[] answer =
            timed(
                command.timeline(),
                hasOutcome ? ForwardedErrors.encode(encoded, ofError) : encoded);
        if (command.replyNeedsCommit(caller.database(), replica.store())) {
          done.success(answer);
        } else {
          done.successWithoutCommit(answer);
        }
      }

      @Override
      public void deliverNothing(Reply reply) {
        done.success(NOTHING);
      }

      @Override
      public void deliverFailure(Throwable cause, Reply reply) {
        if (isWorthRetrying(cause, caller)) {
          done.failure(cause);
        } else {
          answer(reply, WriteOutcome.of(cause));
        }
      }
    };
  }

  /**
   * Tells the client's node where the time went, if this node has taken half of a slow request's.
   */
  private byte[] timed(@Nullable Timeline timeline, byte[] answer) {
    if (timeline == null) {
      return answer;
    }
    timeline.enter(Stage.QUEUE);
    boolean isSlow = coordinating.reports().observer().isSlow(2 * timeline.totalNanos());
    return isSlow && state.has(Feature.TIMED_ANSWERS)
        ? TimedAnswers.encode(timeline, answer)
        : answer;
  }

  private byte[] encode(Reply reply, Session session) {
    ReplyWriter out = scratch.get();
    out.version(session.respVersion());
    ReplyBuffer buffer = out.buffer();
    try {
      reply.writeTo(out);
      if (buffer.readableBytes() > settings.maxReplyBytes()) {
        buffer.release();
        out.error(ErrorReplies.TOO_LONG);
      }
      return buffer.takeReply();
    } catch (RuntimeException | Error e) {
      buffer.release();
      throw e;
    }
  }

  // A transaction.

  private void batch(
      Arrival at,
      ForwardRequest.DivisibleBatch request,
      Dispatcher runner,
      Completion<byte[]> done) {
    Caller caller = request.caller();
    QueuedTransaction batch =
        QueuedTransaction.ofBatch(
            caller.database(), Lists.map(request.members(), this::commandsOf));
    Session session = session(at, caller);
    noteOtherAttempt(session, caller, batch.isIdempotent(), at.lateMillis());
    RetryGuard guard = session.retryGuard();
    if (guard != null) {
      session.retryGuard(guard.ofBatch());
    }
    long maxReplyBytes = Math.min(settings.maxReplyBytes(), RoutedBatch.MAX_REPLY_BYTES);
    run(runner, batch, session, caller, maxReplyBytes, done);
  }

  private void transaction(Arrival at, Transaction request, Completion<byte[]> done) {
    List<Queued> commands = Lists.map(commandsOf(request.queue()), each -> new Queued(each, null));
    for (Key key : request.watched().keys()) {
      checks.checkDatabase(key.database());
    }
    QueuedTransaction transaction =
        new QueuedTransaction(request.caller().database(), commands, request.watched());
    Session session = session(at, request.caller());
    noteOtherAttempt(session, request.caller(), transaction.isIdempotent(), at.lateMillis());
    run(coordinating, transaction, session, request.caller(), settings.maxReplyBytes(), done);
  }

  private List<Command> commandsOf(List<byte[][]> queue) {
    List<Command> commands = Lists.map(queue, coordinating.table()::command);
    if (!Lists.all(commands, each -> mayBeQueued(new Queued(each, null)))) {
      throw new MalformedMessageException("this command cannot be part of a forwarded transaction");
    }
    return commands;
  }

  private static boolean mayBeQueued(Queued queued) {
    CommandSpec spec = queued.spec();
    return queued.command().hasArity()
        && !spec.is(CommandFlag.NO_MULTI)
        && !spec.is(CommandFlag.CONTROLS_TRANSACTION)
        && !spec.is(CommandFlag.ONE_NODE_ONLY)
        && queued.isTransactional();
  }

  private void run(
      Dispatcher runner,
      QueuedTransaction transaction,
      Session session,
      Caller caller,
      long maxReplyBytes,
      Completion<byte[]> done) {
    if (transaction.has(CommandFlag.DENYOOM) && coordinating.checks().refusesData(session)) {
      done.success(failed(CommandException.refusal(ErrorReplies.execAbort(DataLimit.REFUSAL))));
      return;
    }

    Timeline timeline = new Timeline(coordinating.reports().nanoClock());
    timeline.enter(Stage.EXECUTION);
    transaction.run(
        runner,
        session,
        runner.keyspace(),
        caller.consistency(),
        maxReplyBytes,
        Completions.staged(
            timeline::enter,
            Completions.replying(
                done,
                Completions.of(
                    replies ->
                        done.success(
                            timed(
                                timeline,
                                replies
                                    .map(ForwardService::encode)
                                    .orElseGet(ForwardReplyCodec::touched))),
                    cause -> {
                      if (isWorthRetrying(cause, caller)) {
                        done.failure(cause);
                      } else {
                        done.success(timed(timeline, failed(cause)));
                      }
                    }))));
  }

  private byte[] failed(Throwable cause) {
    return ForwardReplyCodec.failed(ErrorReplies.replyOf(cause));
  }

  private static byte[] encode(Replies replies) {
    return ForwardReplyCodec.done(replies.buffer().takeBytes(), replies.lengths());
  }

  // Shared helpers.

  private Session session(Arrival at, Caller caller) {
    checks.checkDatabase(caller.database());
    Session session =
        Session.ofRequest(
            NO_CLIENT_ID,
            new AbsentConnection(caller.clientAddress(), coordinating.checks().memory()),
            at.millis(),
            unrestricted);
    session.fence(at.fence());
    session.caching().origin(at.origin());
    session.access().checkedElsewhere();
    if (!state.has(Feature.ORDERED_PIPELINES)) {
      session.turns(() -> orders.next(caller.clientAddress()));
    }
    if (!caller.user().isEmpty()) {
      session.access().logIn(accounts.of(caller.user()));
    }
    session.database(caller.database());
    session.respVersion(caller.respVersion());
    session.name(caller.clientName());
    return session;
  }

  /**
   * Gives the session the {@link RetryGuard} of a retry, or of the first attempt of an idempotent
   * write. The client's node may have made earlier attempts, and retries if this one takes long.
   */
  private void noteOtherAttempt(
      Session session, Caller caller, boolean isIdempotent, long lateMillis) {
    // advances the hybrid clock, so that despite clock skew another attempt can see that this one
    // came after that time
    replica.observe(caller.since());
    if (caller.isRetry()) {
      session.retryGuard(new RetryGuard(caller.since(), false));
    } else if (isIdempotent) {
      long sent = RetryGuard.timeBefore(replica.nextHybridTime(), lateMillis);
      long since = caller.since() == 0 ? sent : Math.min(sent, caller.since());
      session.retryGuard(new RetryGuard(since, true));
    }
  }

  /**
   * Whether a failure is passed to the sender, which may retry, instead of being encoded as the
   * client's reply. An idempotent write that lost its lease on the way to the replicas can succeed
   * on the next leaseholder.
   */
  private static boolean isWorthRetrying(Throwable cause, Caller caller) {
    return cause instanceof ClusterException e
        && switch (e.kind()) {
          case UNAVAILABLE -> true;
          case TIMEOUT -> caller.since() != 0 && !caller.isRetry();
          case OVERLOADED -> e instanceof LargeCommandException;
          case TOO_FEW_REPLICAS -> false;
        };
  }
}
