package dev.rondo.server.routing;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.LargeCommandException;
import dev.rondo.cluster.data.keyspace.RetryGuard;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.request.forward.Forwarder;
import dev.rondo.cluster.request.forward.MovedException;
import dev.rondo.cluster.request.forward.UnansweredException;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.replies.ErrorReplies;
import dev.rondo.server.command.replies.FailureKind;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.replies.StreamTarget;
import dev.rondo.server.command.table.CommandFlag;
import dev.rondo.server.routing.peer.ForwardCodec;
import dev.rondo.server.routing.peer.ForwardRetries;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.server.session.ClientConnection;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Stage;
import dev.rondo.storage.WriteOutcome;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a client's command in a cluster, with retries. Each attempt asks the {@link Router} where
 * the command runs, and each failure asks {@link ForwardRetries} whether there is another attempt.
 * No other class retries a write that may have run. docs/internals/REQUESTS.md shows the whole
 * path.
 *
 * <p>One attempt is in flight at a time. Each begins on the client's event loop, and ends on any
 * thread.
 */
final class Attempts implements ReplyTarget {
  /** How many times a multi-key write may restart its timeout; see {@link #requeue}. */
  private static final int MAX_REQUEUES = 2;

  /** How long a command is retried while a large command holds its key, in request timeouts. */
  private static final int TIMEOUTS_BEHIND_LARGE_COMMAND = 9;

  private final Peers peers;
  private final Router router;
  private final Replica local;
  private final TimedOutSlots timedOut;
  private final EffectBarrier barrier;
  private final RoutedCall call;
  private final ReplyTarget client;

  /** Created on first use. Most commands that run on their coordinator never need it. */
  private @Nullable ForwardRetries retries;

  /**
   * The hybrid time at which the first attempt of a write that may have run was forwarded. It
   * cannot be derived from the elapsed time later, because the monotonic clock stops while a
   * machine is suspended.
   */
  private long forwardedAt;

  /**
   * When the fences of all unanswered attempts will be closed, on the scale of {@link
   * ForwardRetries#elapsedMillis}. 0 if there is no such attempt.
   */
  private long fencedMillis;

  /** Whether an attempt was forwarded. Only the first one may omit the text of scripts. */
  private boolean wasForwarded;

  /** Whether the last attempt followed a redirect ({@link MovedException}). */
  private boolean wasRedirected;

  /** The node of the last attempt if it may reply before applying the effects; otherwise null. */
  private @Nullable NodeId executor;

  /** When the last attempt of a multi-key write began. */
  private long beganNanos;

  private int requeues;

  /** When the command stops waiting for large commands; null until one has blocked it. */
  private @Nullable Long patienceEndNanos;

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
    Route route = call.route(router);
    attempt(route);
    return route instanceof Route.Forward || route instanceof Route.Read;
  }

  private void next() {
    wasRedirected = false;
    attempt(call.route(router));
  }

  private void attempt(Route route) {
    switch (route) {
      case Route.Forward(var to) -> forward(to);
      case Route.Read(var from) -> {
        retries();
        new ForwardedRead(peers, router, call, from, this).start();
      }

      case Route.Refuse(var error) -> call.refuse(new CommandException(error), this);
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
    retries();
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
                // a script is alone in its lane, so no later command of the client can overtake it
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
    if (call.mayHaveRun) {
      return ForwardCodec.retried(call.request(), beforeFirstAttempt());
    }
    return call.writes() && call.isIdempotent()
        ? ForwardCodec.idempotent(call.request(), beforeFirstAttempt())
        : ForwardCodec.encode(call.request());
  }

  private long beforeFirstAttempt() {
    return RetryGuard.timeBefore(forwardedAt, 0);
  }

  /** Follows a redirect, retries, or fails the command, after an attempt ended without a reply. */
  private void failed(Throwable cause) {
    ForwardRetries rule = retries();
    call.mayHaveRun |= call.writes() && WriteOutcome.of(cause) == WriteOutcome.UNKNOWN;
    long openMillis = call.writes() ? UnansweredException.openMillisAfter(cause) : 0;
    if (openMillis > 0) {
      fencedMillis = Math.max(fencedMillis, rule.elapsedMillis() + openMillis + 1);
    }
    ClientConnection loop = call.session.connection();
    if (cause instanceof MovedException moved && mayFollow(moved)) {
      wasRedirected = true;
      loop.executeLater(() -> forward(moved.coordinator()));
    } else if (mayWaitAgain(cause)) {
      waitAgain(() -> call.refuse(cause, client));
    } else if (!retry(cause) && !requeue(cause)) {
      call.refuse(ErrorReplies.replyOf(cause), this);
    }
  }

  private boolean retry(Throwable cause) {
    return retries()
        .schedule(cause, call.isIdempotent(), () -> call.session.connection().execute(this::next));
  }

  private boolean mayWaitAgain(Throwable cause) {
    return cause instanceof LargeCommandException && !call.mayHaveRun;
  }

  /**
   * Retries a command that was blocked by a large command. There is no backoff, because the
   * leaseholder lets each attempt wait for the key.
   */
  private void waitAgain(Runnable giveUp) {
    if (patienceEndNanos == null) {
      long millis = TIMEOUTS_BEHIND_LARGE_COMMAND * peers.settings().requestTimeoutMillis();
      patienceEndNanos = peers.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }
    long endNanos = patienceEndNanos;
    retries = null;
    ClientConnection loop = call.session.connection();
    Consumer<Boolean> decide =
        isInOrder -> {
          boolean goesOn = isInOrder && peers.nanoTime() - endNanos < 0 && !client.isOverdue();
          loop.executeLater(goesOn ? this::next : giveUp);
        };
    loop.executeLater(() -> client.beforeRetry(decide));
  }

  /**
   * Retries, with a new timeout, a multi-key write that was refused after half of its timeout or
   * more. The lease may have moved while the write was queued for a busy key, and its executor then
   * refuses it. Returns whether a retry was scheduled.
   */
  private boolean requeue(Throwable cause) {
    long tookMillis = TimeUnit.NANOSECONDS.toMillis(peers.nanoTime() - beganNanos);
    if (!call.isMultiKeyWrite()
        || call.mayHaveRun
        || tookMillis < peers.settings().requestTimeoutMillis() / 2
        || requeues++ >= MAX_REQUEUES) {
      return false;
    }
    retries = null;
    return retry(cause);
  }

  /**
   * Whether to follow a redirect, which helps when a replica knows the leaseholder before this node
   * does. Two redirects in a row are not followed, so that they cannot form a loop.
   */
  private boolean mayFollow(MovedException moved) {
    ClusterState state = peers.state();
    return !wasRedirected
        && state.isLive(moved.coordinator())
        && !moved.coordinator().equals(state.self())
        && retries().elapsedMillis() < peers.settings().requestTimeoutMillis();
  }

  private ForwardRetries retries() {
    if (retries == null) {
      retries = new ForwardRetries(peers);
    }
    return retries;
  }

  // The reply, from this node or another one.

  @Override
  public void deliverFailure(Throwable cause, Reply reply) {
    if (mayWaitAgain(cause)
        && (call.mayMove() || call.command.is(CommandFlag.CONTROLS_TRANSACTION))) {
      waitAgain(() -> client.deliverFailure(cause, reply));
    } else if (cause instanceof MovedException && call.mayMove()) {
      failed(cause);
    } else if (call.mayHaveRun && FailureKind.of(cause) != FailureKind.TIMEOUT) {
      // the error is that of one attempt: the client must not believe that nothing was done
      ClusterException unknown =
          ClusterException.timeout("the command may have run, and could not be repeated");
      deliverTimeout(unknown, out -> out.error(ErrorReplies.textOf(unknown)));
    } else if (call.writes() && FailureKind.of(cause) == FailureKind.TIMEOUT) {
      deliverTimeout(cause, reply);
    } else {
      client.deliverFailure(cause, reply);
    }
  }

  /**
   * Reports a timeout once the fences of all attempts are closed. The client may read its keys
   * next, so no attempt must be able to begin after the reply.
   */
  private void deliverTimeout(Throwable cause, Reply reply) {
    timedOut.add(call.keys());
    long openMillis = fencedMillis == 0 ? 0 : fencedMillis - retries().elapsedMillis();
    if (openMillis > 0) {
      peers.after(
          openMillis,
          () -> call.session.connection().execute(() -> client.deliverFailure(cause, reply)));
    } else {
      client.deliverFailure(cause, reply);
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
