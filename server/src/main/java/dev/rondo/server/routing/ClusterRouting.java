package dev.rondo.server.routing;

import dev.rondo.cluster.Scheduler;
import dev.rondo.cluster.coordinator.ClusterState;
import dev.rondo.cluster.coordinator.Forwarder;
import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.server.command.CommandFlag;
import dev.rondo.server.command.CommandRouting;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Dispatcher;
import dev.rondo.server.command.ErrorReplies;
import dev.rondo.server.command.ReplyTarget;
import dev.rondo.server.command.transactions.QueuedTransaction;
import dev.rondo.server.routing.ForwardRequest.Caller;
import dev.rondo.server.session.LastWrite;
import dev.rondo.server.session.Session;
import dev.rondo.storage.key.Key;
import java.util.Collection;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The sending side: forwards the commands of this node's clients to the responsible nodes.
 * Thread-safe, each session by its event loop.
 */
public final class ClusterRouting implements CommandRouting {

  private final ClusterState state;
  private final Router router;
  private final Attempts.Dependencies dependencies;
  private final Replica local;

  /**
   * @param scheduler waits between attempts
   * @param nanoClock measures how long a request has taken
   * @param local this node's own copies of the keys
   */
  public ClusterRouting(
      ClusterState state,
      Forwarder forwarder,
      Scheduler scheduler,
      LongSupplier nanoClock,
      Replica local,
      RoutingSettings settings) {
    this.state = state;
    this.router = new Router(state);
    this.dependencies = new Attempts.Dependencies(forwarder, scheduler, nanoClock, settings);
    this.local = local;
  }

  @Override
  public boolean takeOver(
      Dispatcher dispatcher,
      CommandSpec spec,
      byte[][] arguments,
      Session session,
      Consistency consistency,
      ReplyTarget target) {
    boolean exec = spec.is(CommandFlag.ENDS_TRANSACTION);
    if (!exec && Router.runsHere(spec, arguments, consistency.read())) {
      return false;
    }
    if (spec.changesData()) {
      List<Key> keys = spec.keysOf(session.database(), arguments);
      if (!keys.isEmpty()) {
        session.lastWrite(LastWrite.of(keys, writeLevel(keys, consistency)));
      }
    }
    if (spec.hasLargePayload(arguments)
        && dispatcher.keyspace().worksInSteps(consistency)
        && router.toClaimant(spec, arguments, consistency.write()).equals(Route.HERE)) {
      return false; // forwarding would use up the buffer for all requests to the coordinator
    }
    RoutedCall call = new RoutedCall(dispatcher, spec, arguments, session, consistency, target);
    return exec ? takeOverExec(call) : takeOver(call);
  }

  private boolean takeOver(RoutedCall call) {
    Route route = router.route(call.spec(), call.arguments(), call.consistency());
    if (route instanceof Route.Forward forward) {
      byte[][] arguments = call.spec().forwarded(call.arguments());
      Caller caller =
          call.spec().transactionRunner() == null ? call.caller() : call.callerOfScripts();

      byte[] request = ForwardCodec.encode(new ForwardRequest.Command(caller, arguments));
      if (call.spec().changesData()) {
        EarlierAttempts earlier = earlierAttempts(call);
        RoutedCall guarded =
            call.spec().isRepeatable(call.arguments()) ? earlier.guarding(call) : call;
        Attempts.start(
            ofWrite(call, () -> call.spec().keysOf(call.session().database(), call.arguments())),
            forward.to(),
            new ForwardedCommand(guarded, router, request, earlier));
      } else if (router.isSnapshot(call.spec(), call.arguments(), call.consistency())) {
        Attempts.start(
            dependencies, forward.to(), new ForwardedCommand(call, router, request, null));
      } else {
        ForwardedRead.start(call, router, dependencies, forward.to(), request);
      }
      return true;
    }
    if (route instanceof Route.Everywhere) {
      new EverywhereCall(call, state, dependencies, local).start();
      return true;
    }
    if (route instanceof Route.Refuse refuse) {
      call.refuse(refuse.error());
      return true;
    }
    return false;
  }

  private Attempts.Dependencies ofWrite(RoutedCall call, Supplier<Collection<Key>> keys) {
    return NoLoopForwarder.isFor(call.session(), state)
        ? dependencies.with(
            new NoLoopForwarder(dependencies.forwarder(), call.session(), List.copyOf(keys.get())))
        : dependencies;
  }

  private EarlierAttempts earlierAttempts(RoutedCall call) {
    return new EarlierAttempts(local, call.session().otherAttempt());
  }

  /** Keys of several slots are written to a majority at least, possibly that of one data centre. */
  private static Level writeLevel(List<Key> keys, Consistency consistency) {
    for (int i = 1; i < keys.size(); i++) {
      if (keys.get(i).slot() != keys.get(0).slot()) {
        return consistency.write().isLocal() ? Level.Named.LOCAL_QUORUM : Level.Named.QUORUM;
      }
    }
    return consistency.write();
  }

  private boolean takeOverExec(RoutedCall call) {
    QueuedTransaction transaction =
        QueuedTransaction.pending(call.dispatcher().table(), call.session());
    if (transaction == null) {
      return false;
    }
    List<Key> written = transaction.writtenKeys();
    if (!written.isEmpty()) {
      call.session().lastWrite(LastWrite.of(written, call.consistency().write()));
    }
    Route route = router.route(transaction, call.consistency());
    if (route instanceof Route.Refuse refuse) {
      QueuedTransaction.end(call.session());
      call.refuse(refuse.error());
      return true;
    }
    if (route instanceof Route.Forward forward) {
      QueuedTransaction.end(call.session());
      Caller caller = transaction.runsScripts() ? call.callerOfScripts() : call.caller();

      EarlierAttempts earlier = earlierAttempts(call);
      RoutedCall guarded = transaction.writtenKeys().isEmpty() ? call : earlier.guarding(call);
      Attempts.start(
          ofWrite(call, transaction::keys),
          forward.to(),
          new ForwardedTransaction(guarded, router, transaction, caller, earlier));

      return true;
    }
    return false;
  }

  /**
   * A forwarded command that is in flight.
   *
   * @param earlier null for a read
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record ForwardedCommand(
      RoutedCall call, Router router, byte[] request, @Nullable EarlierAttempts earlier)
      implements Attempts.Task {
    @Override
    public boolean isLong() {
      return call.spec().transactionRunner() != null
          || call.spec().is(CommandFlag.MAY_TAKE_LONG)
          || call.spec().is(CommandFlag.NEVER_FORWARDED);
    }

    @Override
    public boolean isRepeatable() {
      return call.spec().isRepeatable(call.arguments());
    }

    @Override
    public Route route() {
      return router.route(call.spec(), call.arguments(), call.consistency());
    }

    @Override
    public void answered(byte[] reply) {
      call.answer(reply);
    }

    @Override
    public void belongsElsewhere(Route route) {
      if (route instanceof Route.Refuse refuse) {
        call.refuse(refuse.error());
      } else {
        call.runHere(earlier == null ? null : earlier.attempt());
      }
    }

    @Override
    public void failed(Throwable cause) {
      call.refuse(ErrorReplies.textOf(cause));
    }
  }
}
