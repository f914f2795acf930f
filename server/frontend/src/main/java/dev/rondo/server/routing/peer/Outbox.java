package dev.rondo.server.routing.peer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.Batcher;
import dev.rondo.cluster.request.forward.Forwarder;
import dev.rondo.storage.Completion;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToIntFunction;

/**
 * A queue of messages for one node. One batch is sent at a time; later messages wait for the next
 * batch. Thus a burst needs few requests, and a single message is not delayed. A batch that fails
 * is lost, and so are new messages when too many wait. Thread-safe.
 */
public final class Outbox<T> implements Completion<byte[]> {
  private static final Batcher.Limits LIMITS = new Batcher.Limits(1000, 256 << 10, 1);
  private static final long MAX_WAITING_BYTES = 32L << 20;

  private final NodeId node;
  private final Forwarder forwarder;
  private final Format<T> format;
  private final Runnable whenLost;

  @GuardedBy("this")
  private final Batcher<T> batcher = new Batcher<>(LIMITS, (_, _) -> true);

  /**
   * The encoding of messages.
   *
   * @param request creates the request for a batch
   * @param bytes the approximate size of a message
   */
  public record Format<T>(Function<List<T>, ForwardRequest> request, ToIntFunction<T> bytes) {}

  /**
   * @param whenLost runs when messages may be lost
   */
  public Outbox(NodeId node, Forwarder forwarder, Format<T> format, Runnable whenLost) {
    this.node = node;
    this.forwarder = forwarder;
    this.format = format;
    this.whenLost = whenLost;
  }

  public void add(T message) {
    boolean fits;
    synchronized (this) {
      fits = batcher.waitingBytes() < MAX_WAITING_BYTES;
      if (fits) {
        batcher.add(message, 1, format.bytes().applyAsInt(message));
      }
    }
    if (fits) {
      sendNext();
    } else {
      whenLost.run();
    }
  }

  private void sendNext() {
    List<T> batch;
    synchronized (this) {
      if (!batcher.hasNext()) {
        return;
      }
      batch = batcher.next();
    }
    forwarder.forward(node, ForwardCodec.encode(format.request().apply(batch)), this);
  }

  @Override
  public void success(byte[] nothing) {
    ended();
  }

  @Override
  public void failure(Throwable cause) {
    whenLost.run();
    ended();
  }

  private void ended() {
    synchronized (this) {
      batcher.ended();
    }
    sendNext();
  }
}
