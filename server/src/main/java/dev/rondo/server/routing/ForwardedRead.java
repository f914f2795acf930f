package dev.rondo.server.routing;

import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.coordinator.Forwarder;
import dev.rondo.server.command.StreamTarget;
import dev.rondo.storage.Completion;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A read that the coordinator of its slot answers. If that node fails, or takes longer than usual,
 * this node answers from the replicas instead: a read may run twice. A node without a copy would
 * have to fetch a whole collection, so it first forwards such a read to another replica.
 */
final class ForwardedRead implements Completion<byte[]> {
  private final RoutedCall call;
  private final AtomicBoolean isAnswered = new AtomicBoolean();

  private final AtomicBoolean isRepeated = new AtomicBoolean();
  private final Router router;
  private final Forwarder forwarder;
  private final NodeId to;
  private final byte[] request;

  private ForwardedRead(
      RoutedCall call, Router router, Forwarder forwarder, NodeId to, byte[] request) {
    this.call = call;
    this.router = router;
    this.forwarder = forwarder;
    this.to = to;
    this.request = request;
  }

  static void start(
      RoutedCall call,
      Router router,
      Attempts.Dependencies dependencies,
      NodeId to,
      byte[] request) {
    dependencies.repetitions().earn();
    ForwardedRead read = new ForwardedRead(call, router, dependencies.forwarder(), to, request);
    read.forwarder.forwardRead(
        to,
        request,
        () -> {
          if (router.hasOtherSource(call.spec(), call.arguments(), call.consistency().read(), to)
              && dependencies.repetitions().tryTake()) {
            read.repeat();
          }
        },
        read);
  }

  @Override
  public void success(byte[] reply) {
    if (isAnswered.compareAndSet(false, true)) {
      call.answer(reply);
    }
  }

  @Override
  public void failure(Throwable cause) {
    failed(to, cause, this::repeat);
  }

  private void failed(NodeId node, Throwable cause, Runnable otherwise) {
    if (StreamTarget.TOO_LONG.equals(cause.getMessage())
        && call.target() instanceof StreamTarget stream
        && router.fetchesLongReply(call.spec(), call.arguments())) {
      if (isAnswered.compareAndSet(false, true)) {
        new LongForwardedRead(call, stream, forwarder, node).start();
      }
    } else {
      otherwise.run();
    }
  }

  private void repeat() {
    if (isRepeated.compareAndSet(false, true)) {
      NodeId other =
          router.otherReader(call.spec(), call.arguments(), call.consistency().read(), to);
      if (other == null) {
        runHere();
      } else {
        forwarder.forwardRead(
            other,
            request,
            () -> {},
            Completions.of(this::success, cause -> failed(other, cause, this::runHere)));
      }
    }
  }

  private void runHere() {
    if (isAnswered.compareAndSet(false, true)) {
      call.runHere(null);
    }
  }
}
