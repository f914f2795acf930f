package dev.rondo.cluster.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.Timers;
import dev.rondo.cluster.keyspace.Fence;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.transaction.HolderRequest.Claimant;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * One attempt of a transaction towards the holders: it knows where it has keys, and renews and
 * releases them. Thread-safe.
 */
final class Attempt implements AutoCloseable {
  private static final long RENEWAL_MILLIS = Holdings.LIFE_MILLIS / 5;

  final Claimant claimant;
  final Client client;

  private final Timers timers;
  private final Holders holders;
  private final Runnable closed;

  /** The keys that it may have claimed, marked or exported on each node. */
  @GuardedBy("this")
  private final Map<NodeId, Set<Key>> holdings = new TreeMap<>();

  @GuardedBy("this")
  private int users = 1;

  @GuardedBy("this")
  private boolean isClosed;

  @GuardedBy("this")
  private long renewalNanos;

  /**
   * @param closed runs when it has released its keys
   */
  Attempt(Timers timers, Holders holders, Claimant claimant, Client client, Runnable closed) {
    this.closed = closed;
    this.timers = timers;
    this.holders = holders;
    this.claimant = claimant;
    this.client = client;
    this.renewalNanos = timers.deadlineIn(RENEWAL_MILLIS);
  }

  /** A node has some keys for this attempt, or is about to. */
  void holds(NodeId holder, List<Key> keys) {
    synchronized (this) {
      if (!isClosed) {
        holdings.computeIfAbsent(holder, first -> new HashSet<>()).addAll(keys);
        return;
      }
    }
    holders.tell(holder, new HolderRequest.Release(claimant)); // the first one came too early
  }

  /** Sends a request that releases its keys if it is done. */
  void finish(NodeId holder, List<Key> keys, HolderRequest request, Completion<Done> done) {
    finish(holder, keys, request, Fence.NONE, done);
  }

  /** The same behind a fence, which only this node can check. */
  void finish(
      NodeId holder, List<Key> keys, HolderRequest request, Fence fence, Completion<Done> done) {
    if (!fence.equals(Fence.NONE) && !holders.isSelf(holder)) {
      done.failure(ClusterException.unavailable("another node has the slot's lease"));
      return;
    }
    holders.ask(
        holder,
        request,
        client.behind(fence),
        HolderReply.required(Completions.map(done, isDone -> released(holder, keys))));
  }

  /** Sends the write of one key to its holder. */
  void write(Key key, Level level, HolderRequest write, Completion<Done> done) {
    holders.<Key>atEach(
        List.of(key),
        same -> same,
        level,
        (holder, one, ended) -> finish(holder, one, write, ended),
        done);
  }

  private synchronized Done released(NodeId holder, List<Key> keys) {
    Set<Key> left = holdings.get(holder);
    if (left != null) {
      keys.forEach(left::remove);
      if (left.isEmpty()) {
        holdings.remove(holder);
      }
    }
    return Done.DONE;
  }

  private synchronized List<NodeId> nodes() {
    return List.copyOf(holdings.keySet());
  }

  /** Renews what it has; called every 10 to 50 ms. */
  void tick(long nowNanos) {
    synchronized (this) {
      if (isClosed || nowNanos - renewalNanos < 0) {
        return;
      }
      renewalNanos = timers.deadlineIn(RENEWAL_MILLIS);
    }
    nodes().forEach(holder -> holders.tell(holder, new HolderRequest.Renew(claimant)));
  }

  /** Keeps it open for one more {@link #close}. */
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
    left.forEach(holder -> holders.tell(holder, new HolderRequest.Release(claimant)));
  }
}
