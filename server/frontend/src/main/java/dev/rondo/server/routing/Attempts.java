package dev.rondo.server.routing;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.LargeCommandException;
import dev.rondo.cluster.data.keyspace.RetryGuard;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.request.forward.Forwarder;
import dev.rondo.cluster.request.forward.MovedException;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.replies.ErrorReplies;
import dev.rondo.server.command.replies.FailureKind;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.replies.StreamTarget;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.routing.RetryProgress.Step;
import dev.rondo.server.routing.peer.ForwardCodec;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.server.routing.peer.RoutingSettings;
import dev.rondo.server.session.ClientConnection;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Stage;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Runs a client's command in a cluster, with retries. Each attempt asks the {@link Router} where
 * the command runs, and each failure asks {@link RetryProgress} what follows. No other class
 * retries a write that may have run. docs/internals/REQUESTS.md shows the whole path.
 *
 * <p>One attempt is in flight at a time. Each begins on the client's event loop, and ends on any
 * thread.
 */
final class Attempts implements ReplyTarget, RetryProgress.Facts {
  private final Peers peers;
  private final Router router;
  private final Replica local;
  private final TimedOutSlots timedOut;
  private final EffectBarrier barrier;
  private final RoutedCall call;
  private final ReplyTarget client;

  private RetryProgress progress = RetryProgress.NEW;

  /**
   * The hybrid time at which the first attempt of a write that may have run was forwarded. It
   * cannot be derived from the elapsed time later, because the monotonic clock stops while a
   * machine is suspended.
   */
  private long forwardedAt;

  /** Whether an attempt was forwarded. Only the first one may omit the text of scripts. */
  private boolean wasForwarded;

  /** The node of the last attempt if it may reply before applying the effects; otherwise null. */
  private @Nullable NodeId executor;

  /** When the last attempt of a multi-key write began. */
  private long beganNanos;

  Attempts(
      Peers peers,
      Router router,
      Replica local,
      TimedOutSlots timedOut,
      EffectBarrier barrier,
      RoutedCall call,
      ReplyTarget client) {
    this.peers = peers;
    this.router = router;
    this.local = local;
    this.timedOut = timedOut;
    this.barrier = barrier;
    this.call = call;
    this.client = client;
  }

  /** Makes the first attempt, and returns whether it went to another node. */
  boolean first() {
    Route route = route();
    attempt(route);
    return route instanceof Route.Forward || route instanceof Route.Read;
  }

  private void next() {
    attempt(route());
  }

  private Route route() {
    RoutedCall.Locked locked = call.locked;
    return locked == null ? call.route(router) : router.to(locked.place().leaseholder());
  }

  private void attempt(Route route) {
    switch (route) {
      case Route.Forward(var to) -> forward(to);
      case Route.Read(var from) -> {
        leaves();
        new ForwardedRead(peers, router, call, from, this).start();
      }

      case Route.Refuse(var error) -> call.refuse(CommandException.refusal(error), this);
      case Route.Here _ -> runHere();
    }
  }

  private void runHere() {
    runsOn(peers.state().self());
    // the reply to a retry may start this command while the session still has that retry's guard
    call.session.with(
        call.mayHaveRun ? call.guard(beforeFirstAttempt()) : null, () -> call.runHere(this));
  }

  private void runsOn(NodeId node) {
    if (call.isMultiKeyWrite()) {
      beganNanos = peers.nanoTime();
    }
    if (call.mayReplyAtCommit()) {
      executor = node;
      call.session.ownCommits().add(node);
    }
  }

  private void forward(NodeId to) {
    call.enter(Stage.FORWARDING);
    runsOn(to);
    leaves();
    if (!call.mayHaveRun && call.writes()) {
      forwardedAt = local.nextHybridTime();
    }
    boolean isByHash = !wasForwarded && !call.mayHaveRun && call.mayOmitScripts();
    wasForwarded = true;
    byte[] request = isByHash ? ForwardCodec.encode(call.byHash()) : nextRequest();
    Forwarder forwarder = call.writes() ? NoLoopForwarder.of(call, peers) : peers.forwarder();
    Completion<byte[]> done =
        Completions.of(
            reply -> {
              if (isByHash && reply.length == 0) {
                // the lane runs one batch at a time, so no later command can overtake this one
                call.session.connection().executeLater(() -> forward(to));
              } else {
                call.received(reply, this);
              }
            },
            this::failed);
    if (call.isLong() || call.isMultiKeyWrite()) {
      forwarder.forwardLong(to, request, done);
    } else {
      forwarder.forward(to, request, done);
    }
  }

  private byte[] nextRequest() {
    RoutedCall.Locked locked = call.locked;
    return locked == null
        ? guardedRequest()
        : ForwardCodec.encode(
            new ForwardRequest.UnderLock(locked.place().lock(), guardedRequest()));
  }

  private byte[] guardedRequest() {
    if (call.mayHaveRun) {
      return ForwardCodec.retried(call.request(), beforeFirstAttempt());
    }
    return call.writes() && call.isIdempotent()
        ? ForwardCodec.idempotent(call.request(), beforeFirstAttempt())
        : ForwardCodec.encode(call.request());
  }

  /** Under a lock, the guard of a retry must find every change that the batch has found. */
  private long beforeFirstAttempt() {
    RoutedCall.Locked locked = call.locked;
    return locked != null && call.mayHaveRun
        ? locked.since()
        : RetryGuard.timeBefore(forwardedAt, 0);
  }

  /** An attempt leaves this node. The first one begins the request timeout. */
  private void leaves() {
    if (progress.sinceNanos() == null) {
      progress = progress.begun(peers.nanoTime());
      peers.budget().earn();
    }
  }

  /** An attempt has ended without a reply. */
  private void failed(Throwable cause) {
    follow(progress.afterFailure(cause, this), cause, null);
  }

  /**
   * Carries out a decision.
   *
   * @param reply the error reply for the failure; null if it has none yet
   */
  private void follow(RetryProgress.Decision decision, Throwable cause, @Nullable Reply reply) {
    progress = decision.next();
    call.mayHaveRun = progress.mayHaveRun();
    ClientConnection loop = call.session.connection();
    RoutedCall.Locked locked = call.locked;
    if (locked != null && decision.step().isRetry()) {
      loop.executeLater(
          () -> locked.awaitRetry(call.mayHaveRun, this::next, () -> fail(cause, reply)));
      return;
    }
    switch (decision.step()) {
      case Step.Follow(var coordinator) -> loop.executeLater(() -> forward(coordinator));
      case Step.Retry(var millis) -> peers.after(millis, () -> loop.execute(this::next));
      case Step.AwaitLargeCommand(var endNanos) ->
          awaitLargeCommand(endNanos, () -> fail(cause, reply));
      case Step.Fail _ -> fail(cause, reply);
      case Step.TimeOut(var millis) -> timeOut(millis, cause, Objects.requireNonNull(reply));
    }
  }

  private void awaitLargeCommand(long endNanos, Runnable giveUp) {
    call.session
        .connection()
        .executeLater(() -> {
          if (peers.nanoTime() - endNanos < 0 && !client.isOverdue()) {
            next();
          } else {
            giveUp.run();
          }
        });
  }

  private void fail(Throwable cause, @Nullable Reply reply) {
    if (reply != null) {
      client.deliverFailure(cause, reply);
    } else if (cause instanceof LargeCommandException && !call.mayHaveRun) {
      call.refuse(cause, client); // a batch must see the class, which an error reply lacks
    } else {
      call.refuse(ErrorReplies.replyOf(cause), this);
    }
  }

  private void timeOut(long afterMillis, Throwable cause, Reply reply) {
    if (FailureKind.of(cause) != FailureKind.TIMEOUT) {
      ClusterException unknown =
          ClusterException.timeout("the command may have run, and could not be repeated");
      timeOut(afterMillis, unknown, out -> out.error(ErrorReplies.textOf(unknown)));
      return;
    }
    timedOut.add(call.keys());
    Runnable deliver = () -> client.deliverFailure(cause, reply);
    if (afterMillis > 0) {
      peers.after(afterMillis, () -> call.session.connection().execute(deliver));
    } else {
      deliver.run();
    }
  }

  // The facts for a decision.

  @Override
  public RoutingSettings settings() {
    return peers.settings();
  }

  @Override
  public long nowNanos() {
    return peers.nanoTime();
  }

  @Override
  public boolean writes() {
    return call.writes();
  }

  @Override
  public boolean mayRunAgain() {
    return call.mayMove() || call.command.is(CommandFlag.CONTROLS_TRANSACTION);
  }

  @Override
  public long queuedNanos() {
    return call.isMultiKeyWrite() ? peers.nanoTime() - beganNanos : 0;
  }

  @Override
  public boolean isOtherLiveNode(NodeId node) {
    return peers.state().isLive(node) && !node.equals(peers.state().self());
  }

  @Override
  public boolean takeRetry() {
    return call.isIdempotent() && peers.budget().tryTake();
  }

  // The reply, from this node or another one.

  @Override
  public void deliverFailure(Throwable cause, Reply reply) {
    if (cause instanceof MovedException && call.mayMove()) {
      failed(cause); // this node's own redirect is no reply
    } else {
      follow(progress.afterError(cause, this), cause, reply);
    }
  }

  @Override
  public void deliver(Reply reply) {
    if (executor != null && call.session.caching().tracking() != null) {
      // the client reads from its cache next, so the invalidations must not lag behind
      barrier.await(List.of(executor), () -> client.deliver(reply));
    } else {

      client.deliver(reply);
    }
  }

  @Override
  public boolean isOverdue() {
    return client.isOverdue();
  }

  @Override
  public boolean writesAtOnce() {
    return executor == null && client.writesAtOnce();
  }

  @Override
  public void deliverAlways(Reply reply) {
    client.deliverAlways(reply);
  }

  @Override
  public void deliverNothing(Reply reply) {
    client.deliverNothing(reply);
  }

  @Override
  public void deliverNothing(byte[][] again, Reply reply) {
    client.deliverNothing(again, reply);
  }

  @Override
  public @Nullable StreamTarget stream() {
    return client.stream();
  }
}
