package dev.rondo.server.routing;

import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.forward.TooLongException;
import dev.rondo.server.command.replies.ReplyTarget;
import dev.rondo.server.command.replies.StreamTarget;
import dev.rondo.storage.Completion;
import org.jspecify.annotations.Nullable;

/**
 * An attempt of a read on another node. If that node fails, or takes longer than usual, a second
 * source is asked beside it, and the first answer counts. The last source is this node, which reads
 * from the replicas.
 */
final class ForwardedRead implements Completion<byte[]> {

  private final Peers peers;
  private final Router router;
  private final RoutedCall call;
  private final NodeId first;
  private final ReplyTarget target;

  // Guarded by this.
  private boolean isAnswered;
  private boolean hasSecondSource;

  ForwardedRead(Peers peers, Router router, RoutedCall call, NodeId first, ReplyTarget target) {
    this.peers = peers;
    this.router = router;
    this.call = call;
    this.first = first;
    this.target = target;
  }

  void start() {
    peers.forwarder().forwardRead(first, ForwardCodec.encode(call.request()), this::isSlow, this);
  }

  private void isSlow() {
    Route other = router.insteadOf(first, call);
    if (other != null && peers.budget().tryTake()) {
      askSecond(other);
    }
  }

  @Override
  public void success(byte[] reply) {
    if (takeAnswer()) {
      call.answer(reply, target);
    }
  }

  @Override
  public void failure(Throwable cause) {
    failed(first, cause, () -> askSecond(router.insteadOf(first, call)));
  }

  /** A node without a copy fetches a long reply in parts, and not the whole collection. */
  private void failed(NodeId node, Throwable cause, Runnable otherwise) {
    StreamTarget stream = target.stream();
    if (!(cause instanceof TooLongException)
        || stream == null
        || router.isReplica(call.keys().get(0).slot())) {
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
    if (takeAnswer()) {
      call.session.connection().execute(() -> call.runHere(target));
    }
  }

  private synchronized boolean takeAnswer() {
    boolean isFirst = !isAnswered;
    isAnswered = true;
    return isFirst;
  }
}
