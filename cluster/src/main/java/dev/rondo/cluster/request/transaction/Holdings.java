package dev.rondo.cluster.request.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.keyspace.BatchLocks;
import dev.rondo.cluster.data.keyspace.KeyLocks;
import dev.rondo.cluster.data.keyspace.UsedKey;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.request.transaction.LeaseholderRequest.LockOwner;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.StoreTransaction.Held;
import dev.rondo.storage.tree.PageExport;
import dev.rondo.storage.version.WriteIntent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What transaction attempts hold on this node: locks, write intents and exported trees. They end
 * when their executor releases them, is suspected, or does not renew them. Thread-safe.
 */
final class Holdings {
  /** How long a holding lasts without a request from its executor. */
  static final long LIFE_MILLIS = 1000;

  private record Export(Held row, PageExport pages) {}

  private final ClusterState state;
  private final Replica local;
  private final Timers timers;

  /** A batch cannot always lock its keys again, so it may be as slow as the settings allow. */
  private final long batchLifeMillis;

  private final BiConsumer<WriteIntent, List<Key>> abandoned;
  private final Map<BatchLocks.Id, Holding> holdings = new ConcurrentHashMap<>();

  /**
   * @param abandoned receives the intents that a holding has when it ends
   */
  Holdings(
      ClusterState state,
      Replica local,
      Timers timers,
      long requestTimeoutMillis,
      BiConsumer<WriteIntent, List<Key>> abandoned) {
    this.state = state;
    this.local = local;
    this.timers = timers;
    this.batchLifeMillis = Math.max(LIFE_MILLIS, requestTimeoutMillis / 2);
    this.abandoned = abandoned;
  }

  /** The locks, write intents and exported trees of one attempt. */
  final class Holding {
    final KeyLocks.KeyLock lock;

    /** The deadline of a read that ran without a lease; null if there was none. */
    volatile @Nullable Long unleasedDeadlineNanos;

    /** A hybrid time at which a batch had its keys, and this node their leases; 0 before that. */
    volatile long leasedAt;

    private final BatchLocks.Id id;
    private final boolean isBatch;
    private volatile long endNanos;

    @GuardedBy("this")
    private final Set<Key> keys = new HashSet<>();

    @GuardedBy("this")
    private final Map<Key, Export> exports = new HashMap<>(0);

    @GuardedBy("this")
    private final Map<Key, WriteIntent> intents = new LinkedHashMap<>(0);

    @GuardedBy("this")
    private boolean isClosed;

    private Holding(LockOwner lockOwner) {
      this.id = lockOwner.id();
      this.isBatch = lockOwner.kind() == KeyLocks.Kind.BATCH;
      this.lock = local.locks(state.region()).open(lockOwner.kind(), lockOwner.age());
      renew();
    }

    private void renew() {
      endNanos = timers.deadlineIn(isBatch ? batchLifeMillis : LIFE_MILLIS);
    }

    /** Keeps a tree until its key is released. */
    synchronized void export(Key key, Held row, PageExport pages) {
      Export unused = isClosed ? new Export(row, pages) : exports.put(key, new Export(row, pages));
      if (unused != null) {
        unused.row().close();
      }
    }

    synchronized @Nullable PageExport exportOf(Key key) {
      Export export = exports.get(key);
      return export == null ? null : export.pages();
    }

    /**
     * Records that some keys are about to get intents. Returns false if the holding is already
     * closed.
     */
    synchronized boolean expectIntents(List<Key> some, WriteIntent intent) {
      if (!isClosed) {
        some.forEach(key -> intents.put(key, intent));
      }
      return !isClosed;
    }

    /** The intents of some keys are about to end. */
    synchronized void ending(List<Key> some) {
      some.forEach(intents::remove);
    }

    /** Releases some keys; the last one ends the holding. */
    void release(List<Key> some) {
      boolean isEmpty;
      synchronized (this) {
        for (Key key : some) {
          keys.remove(key);
          Export export = exports.remove(key);
          if (export != null) {
            export.row().close();
          }
        }
        isEmpty = keys.isEmpty();
      }
      if (isEmpty) {
        close();
      } else {
        some.forEach(lock::release);
      }
    }

    void close() {
      int count;
      synchronized (this) {
        isClosed = true;
        count = keys.size();
      }
      holdings.remove(id, this);
      local.runByKeys(count, this::releaseAll);
    }

    private void releaseAll() {
      Map<Key, WriteIntent> open;
      synchronized (this) {
        exports.values().forEach(export -> export.row().close());
        exports.clear();
        open = intents.isEmpty() ? Map.of() : new LinkedHashMap<>(intents);
        intents.clear();
        if (isBatch) {
          keys.forEach(local.ages()::reset); // readers get its writes only from now on
        }
      }
      if (!open.isEmpty()) {
        KeyGroups.grouped(List.copyOf(open.keySet()), open::get).forEach(abandoned);
      }
      lock.close();
    }
  }

  /** The holding of an attempt, which lasts until these keys are released. */
  Holding open(LockOwner lockOwner, List<Key> keys) {
    Holding holding = holdings.computeIfAbsent(lockOwner.id(), _ -> new Holding(lockOwner));
    synchronized (holding) {
      holding.keys.addAll(keys);
    }
    holding.renew();
    return holding;
  }

  /** Finds and renews the holding of an attempt; null if it has none. */
  @Nullable Holding find(LockOwner lockOwner) {
    return find(lockOwner.id());
  }

  /** Finds and renews a holding; null if it has ended. */
  @Nullable Holding find(BatchLocks.Id id) {
    Holding holding = holdings.get(id);
    if (holding != null) {
      holding.renew();
    }
    return holding;
  }

  /** The lock of an attempt; null if it has none. */
  KeyLocks.@Nullable KeyLock lockOf(LockOwner lockOwner) {
    return lockOf(find(lockOwner));
  }

  static KeyLocks.@Nullable KeyLock lockOf(@Nullable Holding holding) {
    return holding == null ? null : holding.lock;
  }

  /**
   * Whether a key is still as the attempt has read it. The attempt's lock does not stop LOCAL
   * writes, so their changes count as concurrent: as conflicts, they could fail every attempt.
   *
   * @param lock the lock that the attempt has held since it read the key; null for none
   */
  boolean isCurrent(
      UsedKey used, @Nullable Entry stored, long nowMillis, KeyLocks.@Nullable KeyLock lock) {
    return used.isCurrent(stored, nowMillis)
        || (state.hasRegions()
            && lock != null
            && lock.has(used.key())
            && !used.wasReadBefore(local.lastFlush(used.key().database()))
            && used.isCurrentUnder(state.leasedActor(), stored, nowMillis));
  }

  void release(LockOwner lockOwner, List<Key> keys) {
    Holding holding = find(lockOwner);
    if (holding != null) {
      holding.release(keys);
    }
  }

  void close(LockOwner lockOwner) {
    Holding holding = find(lockOwner);
    if (holding != null) {
      holding.close();
    }
  }

  /**
   * Ends the holdings of silent executors, and the waits for locks that take too long.
   *
   * @param earlyNanos see {@link KeyLocks#tick}
   */
  void tick(long nowNanos, long earlyNanos) {
    for (Holding holding : holdings.values()) {
      if (nowNanos - holding.endNanos >= 0 || !state.isLive(new NodeId(holding.id.executor()))) {
        holding.close();
      }
    }
    local.locks(state.region()).tick(nowNanos, earlyNanos);
  }
}
