package dev.rondo.server.routing.pubsub;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.network.transport.Batcher;
import dev.rondo.server.routing.peer.ForwardRequest.Gap;
import dev.rondo.server.routing.peer.ForwardRequest.Message;
import dev.rondo.server.routing.peer.ForwardRequest.Messages;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.storage.Completion;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The messages and keyspace events for one other node. They are numbered, and sent in batches, one
 * at a time, until that node confirms them. While it is unreachable they are kept for a while. If
 * some must be dropped, the next batch reports the {@link Gap}. After a quiet second an empty batch
 * says that nothing is outstanding, so that the receiver can tell a crash from a rest. See {@code
 * server/FORWARD.md}, "Message streams". Thread-safe.
 */
final class MessageStream {
  /** How long an interruption is bridged. */
  static final long BRIDGE_MILLIS = 10_000;

  /** The limit of the messages that no client waits for. The others are limited as its requests. */
  static final long MAX_BYTES = 32L << 20;

  /** How long a stream is quiet before it says that it rests. */
  static final long REST_MILLIS = 1000;

  private static final Batcher.Limits BATCH = new Batcher.Limits(5000, 1 << 20);

  /** One batch per round trip must carry what a node publishes, also across a WAN. */
  private static final Batcher.Limits FAR_BATCH = new Batcher.Limits(50_000, 8 << 20);

  private static final long RETRY_MILLIS = 50;

  /** The memory of a message beside its channel and contents. */
  private static final int MESSAGE_BYTES = 100;

  /** Sends a batch, and reports how many clients have received each of its messages. */
  interface Sender {
    void send(NodeId node, Messages batch, Completion<List<Integer>> done);
  }

  private record Queued(Message message, long addedNanos, boolean isAwaited) {
    long bytes() {
      return MESSAGE_BYTES + message.bytes();
    }
  }

  private record Waiter(long number, long sinceNanos, IntConsumer receivers) {}

  final NodeId node;
  private final long id;
  private final Peers peers;
  private final Sender sender;
  private volatile boolean isClosed;

  /** The messages that are not in flight; the last has the number before {@link #next}. */
  @GuardedBy("this")
  private final Deque<Queued> queue = new ArrayDeque<>();

  @GuardedBy("this")
  private final Queue<Waiter> waiters = new ArrayDeque<>();

  @GuardedBy("this")
  private long next;

  @GuardedBy("this")
  private long unawaitedBytes;

  /** Whether a batch is in flight, or waits for its retry. Otherwise everything is confirmed. */
  @GuardedBy("this")
  private boolean isBusy;

  /** Whether the last batch had messages, so that the receiver expects another one. */
  @GuardedBy("this")
  private boolean isOpen;

  @GuardedBy("this")
  private boolean hasRestTimer;

  @GuardedBy("this")
  private boolean hasWaitTimer;

  /** Whether a waiter has timed out since the last confirmation, so that no further one waits. */
  @GuardedBy("this")
  private boolean isSilent;

  /** The dropped messages that no confirmed batch has reported; null for none. */
  @GuardedBy("this")
  private @Nullable DroppedMessages dropped;

  /**
   * @param id differs from that of every other stream, also after a restart
   */
  MessageStream(NodeId node, long id, Peers peers, Sender sender) {
    this.node = node;
    this.id = id;
    this.peers = peers;
    this.sender = sender;
  }

  /**
   * Adds a message.
   *
   * @param receivers is told how many clients have received it; 0 if the node stays silent. Null if
   *     nobody waits
   */
  void add(Message message, @Nullable IntConsumer receivers) {
    boolean isAwaited;
    boolean wasBusy;
    synchronized (this) {
      isAwaited = receivers != null && await(next, receivers);
      Queued queued = new Queued(message, peers.nanoTime(), isAwaited);
      next++;
      queue.add(queued);
      count(queued, 1);
      while (unawaitedBytes > MAX_BYTES && queue.size() > 1) {
        dropOldest();
      }
      wasBusy = isBusy;
      isBusy = true;
    }
    if (!wasBusy) {
      send();
    }
    if (isAwaited) {
      checkWaitersLater();
    } else if (receivers != null) {
      receivers.accept(0);
    }
  }

  /** Adds a waiter, unless the node is silent. */
  @GuardedBy("this")
  private boolean await(long number, IntConsumer receivers) {
    if (isSilent) {
      return false;
    }
    waiters.add(new Waiter(number, peers.nanoTime(), receivers));
    return true;
  }

  private void checkWaitersLater() {
    synchronized (this) {
      if (hasWaitTimer || waiters.isEmpty()) {
        return;
      }
      hasWaitTimer = true;
    }
    peers.after(
        RETRY_MILLIS,
        () -> {
          synchronized (this) {
            hasWaitTimer = false;
          }
          checkWaiters();
        });
  }

  /** Ends the waits for a node that is suspected, or has not answered in the time of a request. */
  private void checkWaiters() {
    boolean isLive = peers.state().isLive(node);
    List<Waiter> released = List.of();
    synchronized (this) {
      Waiter oldest = waiters.peek();
      if (oldest != null
          && (!isLive
              || millisBetween(oldest.sinceNanos(), peers.nanoTime())
                  >= peers.settings().requestTimeoutMillis())) {
        isSilent = isLive;
        released = List.copyOf(waiters);
        waiters.clear();
      }
    }
    checkWaitersLater();
    released.forEach(waiter -> waiter.receivers().accept(0));
  }

  /** Runs a task when the node has confirmed the messages until now, or stays silent. */
  void whenConfirmed(Runnable task) {
    boolean isAwaited;
    synchronized (this) {
      isAwaited = isBusy && await(next - 1, _ -> task.run());
    }
    if (isAwaited) {
      checkWaitersLater();
    } else {
      task.run();
    }
  }

  /** Tells the receiver at once that nothing is outstanding, and runs a task when it knows. */
  void rest(Runnable task) {
    whenConfirmed(() -> {
      restAt(-1);
      whenConfirmed(task);
    });
  }

  /** Sends the empty batch unless there were messages since a number; -1 for any number. */
  private void restAt(long number) {
    boolean isQuiet;
    boolean isStillOpen;
    synchronized (this) {
      hasRestTimer &= number < 0;
      isQuiet = isOpen && !isBusy && (number < 0 || number == next);
      isStillOpen = isOpen && !isBusy;
      isBusy |= isQuiet;
    }
    if (isQuiet) {
      send();
    } else if (isStillOpen) {
      restLater();
    }
  }

  private void restLater() {
    long number;
    synchronized (this) {
      if (hasRestTimer) {
        return;
      }
      hasRestTimer = true;
      number = next;
    }
    peers.after(REST_MILLIS, () -> restAt(number));
  }

  @GuardedBy("this")
  private void count(Queued queued, int sign) {
    unawaitedBytes += queued.isAwaited() ? 0 : sign * queued.bytes();
  }

  @GuardedBy("this")
  private Queued takeOldest() {
    Queued oldest = queue.remove();
    count(oldest, -1);
    return oldest;
  }

  @GuardedBy("this")
  private void dropOldest() {
    Queued oldest = takeOldest();
    if (dropped == null) {
      dropped = new DroppedMessages();
    }
    dropped.add(oldest.message().channels(), oldest.addedNanos());
  }

  private void send() {
    if (!peers.state().isLive(node)) {
      pause();
      return;
    }
    Batcher.Limits limits = peers.state().isNear(node) ? BATCH : FAR_BATCH;
    List<Queued> batch = new ArrayList<>();
    long first;
    DroppedMessages reported;
    synchronized (this) {
      first = next - queue.size();
      for (long bytes = 0; !queue.isEmpty() && limits.allow(batch.size() + 1, bytes); ) {
        batch.add(takeOldest());
        bytes += batch.getLast().bytes();
      }
      reported = dropped;
      dropped = null;
    }
    Gap gap = reported == null ? null : reported.gap(peers.nanoTime());
    sender.send(
        node,
        new Messages(peers.state().self(), id, first, gap, Lists.map(batch, Queued::message)),
        Completions.of(counts -> confirmed(first, counts), _ -> failed(batch, reported)));
  }

  private void confirmed(long first, List<Integer> counts) {
    List<Waiter> answered = new ArrayList<>();
    boolean hasMore;
    synchronized (this) {
      while (!waiters.isEmpty() && waiters.element().number() < first + counts.size()) {
        answered.add(waiters.remove());
      }
      hasMore = !queue.isEmpty() || dropped != null;
      isBusy = hasMore;
      isOpen = !counts.isEmpty();
      isSilent = false;
    }
    if (hasMore) {
      send();
    } else if (!counts.isEmpty()) {
      restLater();
    }
    for (Waiter waiter : answered) {
      int index = (int) Math.max(-1, waiter.number() - first);
      waiter.receivers().accept(index < 0 ? 0 : counts.get(index));
    }
  }

  private void failed(List<Queued> batch, @Nullable DroppedMessages reported) {
    synchronized (this) {
      DroppedMessages later = dropped;
      dropped = reported;
      for (Queued queued : batch.reversed()) {
        queue.addFirst(queued);
        count(queued, 1);
      }
      if (later != null) {
        // the numbers of a batch are consecutive, so nothing before a gap can be sent any more
        batch.forEach(_ -> dropOldest());
        dropped = dropped == null ? later : dropped.and(later);
      }
    }
    pause();
  }

  /** Gives up what is too old, and tries again unless the node has left the cluster. */
  private void pause() {
    checkWaiters();
    long now = peers.nanoTime();
    synchronized (this) {
      while (!queue.isEmpty() && millisBetween(queue.element().addedNanos(), now) > BRIDGE_MILLIS) {
        dropOldest();
      }
    }
    if (!isClosed) {
      peers.after(RETRY_MILLIS, this::send);
    }
  }

  /** Stops the retries, because the node has left the cluster. */
  void close() {
    isClosed = true;
  }

  static long millisBetween(long fromNanos, long toNanos) {
    return TimeUnit.NANOSECONDS.toMillis(toNanos - fromNanos);
  }
}
