package dev.rondo.cluster.request.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.keyspace.Fence;
import dev.rondo.cluster.request.transaction.LeaseholderRequest.LockOwner;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * One attempt of a transaction. It tracks the leaseholders at which it holds keys, and renews and
 * releases those keys. Thread-safe.
 */
final class Attempt implements AutoCloseable {
  private static final long RENEWAL_MILLIS = Holdings.LIFE_MILLIS / 5;

  final LockOwner lockOwner;
  final TransactionClient client;

  private final Timers timers;
  private final Leaseholders leaseholders;
  private final Runnable closed;

  /**
   * The keys on each node for which the attempt may have locks, write intents or exported trees.
   */
  @GuardedBy("this")
  private final Map<NodeId, Set<Key>> holdings = new TreeMap<>();

  @GuardedBy("this")
  private int users = 1;

  @GuardedBy("this")
  private boolean isClosed;

  @GuardedBy("this")
  private long renewalNanos;

  /**
   * Begins an attempt.
   *
   * @param closed runs when the attempt is closed
   */
  Attempt(
      Timers timers,
      Leaseholders leaseholders,
      LockOwner lockOwner,
      TransactionClient client,
      Runnable closed) {
    this.closed = closed;
    this.timers = timers;
    this.leaseholders = leaseholders;
    this.lockOwner = lockOwner;
    this.client = client;
    this.renewalNanos = timers.deadlineIn(RENEWAL_MILLIS);
  }

  /** Records that a node holds some keys for this attempt, or is about to. */
  void holds(NodeId leaseholder, List<Key> keys) {
    synchronized (this) {
      if (!isClosed) {
        holdings.computeIfAbsent(leaseholder, _ -> new HashSet<>()).addAll(keys);
        return;
      }
    }
    leaseholders.tell(
        // the earlier release came too soon
        leaseholder, new LeaseholderRequest.Release(lockOwner));
  }

  /** Sends a request whose success releases its keys at the leaseholder. */
  void finish(
      NodeId leaseholder, List<Key> keys, LeaseholderRequest request, Completion<Done> done) {
    finish(leaseholder, keys, request, Fence.NONE, done);
  }

  /**
   * Sends a request that releases its keys and needs an open fence. Only this node can check the
   * fence, so a fenced request fails if another node is the leaseholder.
   */
  void finish(
      NodeId leaseholder,
      List<Key> keys,
      LeaseholderRequest request,
      Fence fence,
      Completion<Done> done) {
    if (!fence.equals(Fence.NONE) && !leaseholders.isSelf(leaseholder)) {
      done.failure(ClusterException.unavailable("another node has the slot's lease"));
      return;
    }
    leaseholders.ask(
        leaseholder,
        request,
        client.withFence(fence),
        LeaseholderReply.required(Completions.map(done, _ -> released(leaseholder, keys))));
  }

  /** Sends the write of one key to its leaseholder. */
  void write(Key key, Level level, LeaseholderRequest write, Completion<Done> done) {
    leaseholders.<Key>atEach(
        List.of(key),
        same -> same,
        level,
        (leaseholder, one, ended) -> finish(leaseholder, one, write, ended),
        done);
  }

  private synchronized Done released(NodeId leaseholder, List<Key> keys) {
    Set<Key> left = holdings.get(leaseholder);
    if (left != null) {
      keys.forEach(left::remove);
      if (left.isEmpty()) {
        holdings.remove(leaseholder);
      }
    }
    return Done.DONE;
  }

  /** Releases all keys at one node. If it does not learn of that, they expire there. */
  void releaseAt(NodeId leaseholder) {
    synchronized (this) {
      holdings.remove(leaseholder);
    }
    leaseholders.tell(leaseholder, new LeaseholderRequest.Release(lockOwner));
  }

  private synchronized List<NodeId> nodes() {
    return holdings.isEmpty() ? List.of() : List.copyOf(holdings.keySet());
  }

  /**
   * Renews the attempt's holdings at all leaseholders when that is due; called every 10 to 50 ms.
   */
  void tick(long nowNanos) {
    synchronized (this) {
      if (isClosed || nowNanos - renewalNanos < 0) {
        return;
      }
      renewalNanos = timers.deadlineIn(RENEWAL_MILLIS);
    }
    nodes()
        .forEach(
            leaseholder -> leaseholders.tell(leaseholder, new LeaseholderRequest.Renew(lockOwner)));
  }

  /** Keeps the attempt open until one more call of {@link #close}. */
  synchronized void retain() {
    users++;
  }

  /** Releases all keys, unless it is retained. */
  @Override
  public void close() {
    List<NodeId> left;
    synchronized (this) {
      if (--users > 0) {
        return;
      }
      isClosed = true;
      left = nodes();
      holdings.clear();
    }
    closed.run();
    left.forEach(
        leaseholder -> leaseholders.tell(leaseholder, new LeaseholderRequest.Release(lockOwner)));
  }
}
