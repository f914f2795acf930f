package dev.rondo.server.routing.peer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.forward.Forwarder;
import dev.rondo.storage.Completion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A queue of messages for one node. One batch is sent at a time; later messages wait for the next
 * batch. So many messages need few requests, and a single one does not wait. A batch that fails is
 * lost, and so are new messages when too many wait. Thread-safe.
 */
public final class Outbox<T> implements Completion<byte[]> {
  private static final int MAX_BATCH = 1000;
  private static final int MAX_BATCH_BYTES = 256 << 10;
  private static final long MAX_WAITING_BYTES = 32L << 20;

  private final NodeId node;
  private final Forwarder forwarder;
  private final Format<T> format;
  private final Runnable whenLost;

  @GuardedBy("this")
  private final Queue<T> waiting = new ArrayDeque<>();

  @GuardedBy("this")
  private long waitingBytes;

  @GuardedBy("this")
  private boolean inFlight;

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
    byte[] batch = null;
    boolean fits;
    synchronized (this) {
      fits = waitingBytes < MAX_WAITING_BYTES;
      if (fits) {
        waiting.add(message);
        waitingBytes += format.bytes().applyAsInt(message);
        batch = inFlight ? null : takeBatch();
      }
    }
    if (fits) {
      forward(batch);
    } else {
      whenLost.run();
    }
  }

  @GuardedBy("this")
  private byte @Nullable [] takeBatch() {
    List<T> batch = new ArrayList<>();
    int bytes = 0;
    while (!waiting.isEmpty() && batch.size() < MAX_BATCH && bytes < MAX_BATCH_BYTES) {
      T next = waiting.remove();
      batch.add(next);
      bytes += format.bytes().applyAsInt(next);
    }
    waitingBytes -= bytes;
    inFlight = !batch.isEmpty();
    return inFlight ? ForwardCodec.encode(format.request().apply(batch)) : null;
  }

  private void forward(byte @Nullable [] batch) {
    if (batch != null) {
      forwarder.forward(node, batch, this);
    }
  }

  @Override
  public void success(byte[] nothing) {
    next();
  }

  @Override
  public void failure(Throwable cause) {
    whenLost.run();
    next();
  }

  private void next() {
    byte[] batch;
    synchronized (this) {
      batch = takeBatch();
    }
    forward(batch);
  }
}
