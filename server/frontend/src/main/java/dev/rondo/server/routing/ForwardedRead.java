package dev.rondo.server.routing;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.LargeCommandException;
import dev.rondo.cluster.request.forward.TooLongException;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.dispatch.Dispatcher;
import dev.rondo.server.command.replies.ErrorReplies;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.replies.StreamTarget;
import dev.rondo.server.routing.peer.ForwardCodec;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Stage;
import org.jspecify.annotations.Nullable;

/**
 * An attempt of a read on another node. If that node fails, or takes longer than usual, a second
 * source is asked as well (a hedged read), and the first answer counts. The last source is this
 * node, which reads from the replicas.
 */
final class ForwardedRead implements Completion<byte[]> {

  private final Peers peers;
  private final Router router;
  private final RoutedCall call;
  private final NodeId first;
  private final ReplyTarget target;

  @GuardedBy("this")
  private boolean isAnswered;

  @GuardedBy("this")
  private boolean hasSecondSource;

  @GuardedBy("this")
  private boolean hasFirstFailed;

  ForwardedRead(Peers peers, Router router, RoutedCall call, NodeId first, ReplyTarget target) {
    this.peers = peers;
    this.router = router;
    this.call = call;
    this.first = first;
    this.target = target;
  }

  void start() {
    call.enter(Stage.FORWARDING);
    peers.forwarder().forwardRead(first, ForwardCodec.encode(call.request()), this::isSlow, this);
  }

  private void isSlow() {
    if (router.isWorthHedging(first, call) && peers.budget().tryTake()) {
      askSecond(router.insteadOf(first, call));
    }
  }

  @Override
  public void success(byte[] reply) {
    if (takeAnswer()) {
      call.received(reply, target);
    }
  }

  @Override
  public void failure(Throwable cause) {
    failed(
        first,
        cause,
        () -> {
          synchronized (this) {
            hasFirstFailed = true;
          }
          call.session.connection().execute(this::fallBack);
        });
  }

  /**
   * Asks a second source after the first has failed. Retrying an overdue read whose node is live
   * adds to an overload, so that retry needs the retry budget.
   */
  private void fallBack() {
    if (hasSecondSource()) {
      return;
    }
    if (!target.isOverdue() || !peers.state().isLive(first) || peers.budget().tryTake()) {
      askSecond(router.insteadOf(first, call));
    } else if (takeAnswer()) {
      call.refuse(CommandException.refusal(Dispatcher.OVERDUE), target);
    }
  }

  /**
   * Handles the failure of one source. If the reply was too long and this node is no replica, it
   * fetches the reply in parts instead of reading the whole collection.
   */
  private void failed(NodeId node, Throwable cause, Runnable otherwise) {
    StreamTarget stream = target.stream();
    if (cause instanceof LargeCommandException) { // any other source would wait for it, too
      if (takeAnswer()) {
        target.deliverFailure(cause, out -> out.error(ErrorReplies.textOf(cause)));
      }
    } else if (!(cause instanceof TooLongException)
        || stream == null
        || router.isReplica(call.keys().getFirst().slot())) {
      otherwise.run();
    } else if (takeAnswer()) {
      new LongForwardedRead(call, stream, peers.forwarder(), node).start();
    }
  }

  private void askSecond(@Nullable Route route) {
    synchronized (this) {
      if (hasSecondSource) {
        return;
      }
      hasSecondSource = true;
    }
    if (route instanceof Route.Read read) {
      peers
          .forwarder()
          .forwardRead(
              read.from(),
              ForwardCodec.encode(call.request()),
              () -> {},
              Completions.of(this::success, cause -> failed(read.from(), cause, this::runHere)));
    } else {
      runHere();
    }
  }

  private void runHere() {
    call.session
        .connection()
        .execute(() -> {
          if (!isAnswered()) {
            call.runHere(new LocalRead());
          }
        });
  }

  private synchronized boolean hasSecondSource() {
    return hasSecondSource;
  }

  private synchronized boolean isAnswered() {
    return isAnswered;
  }

  /**
   * Called when the local read has failed. Returns whether the first node may still answer. If that
   * node fails later, the read starts again here.
   */
  private synchronized boolean leavesToFirst() {
    hasSecondSource = hasFirstFailed;
    return !hasFirstFailed;
  }

  /** The read on this node, which competes with the first node's reply until it has a result. */
  private final class LocalRead implements ReplyTarget {
    private volatile boolean hasWon;

    private boolean wins() {
      if (takeAnswer()) {
        hasWon = true;
      }
      return hasWon;
    }

    @Override
    public boolean isAbandoned() {
      return !hasWon && isAnswered();
    }

    @Override
    public @Nullable StreamTarget stream() {
      if (!wins()) {
        throw ClusterException.unavailable(
            "another node has answered"); // saves encoding a long reply
      }
      return target.stream();
    }

    @Override
    public void deliver(Reply reply) {
      if (wins()) {
        target.deliver(reply);
      }
    }

    @Override
    public void deliverNothing(Reply reply) {
      if (wins()) {
        target.deliverNothing(reply);
      }
    }

    @Override
    public void deliverNothing(byte[][] again, Reply reply) {
      if (wins()) {
        target.deliverNothing(again, reply);
      }
    }

    @Override
    public void deliverFailure(Throwable cause, Reply reply) {
      if (hasWon || (!leavesToFirst() && wins())) {
        target.deliverFailure(cause, reply);
      }
    }
  }

  private synchronized boolean takeAnswer() {
    boolean isFirst = !isAnswered;
    isAnswered = true;
    return isFirst;
  }
}
