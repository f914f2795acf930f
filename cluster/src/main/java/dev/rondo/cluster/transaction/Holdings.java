package dev.rondo.cluster.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.Timers;
import dev.rondo.cluster.keyspace.Claims;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.transaction.HolderRequest.Claimant;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.StoreTransaction.Held;
import dev.rondo.storage.tree.PageExport;
import dev.rondo.storage.version.Mark;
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
 * What the attempts of transactions have on this node: claims, marks and exported trees. They end
 * when their executor releases them, is suspected, or does not renew them. Thread-safe.
 */
final class Holdings {
  /** A holding ends after so long without a request. */
  static final long LIFE_MILLIS = 1000;

  private record Id(long executor, long attempt) {
    static Id of(Claimant claimant) {
      return new Id(claimant.age().node(), claimant.attempt());
    }
  }

  private record Export(Held row, PageExport pages) {}

  private final ClusterState state;
  private final Replica local;
  private final Timers timers;
  private final BiConsumer<Key, Mark> abandoned;
  private final Map<Id, Holding> holdings = new ConcurrentHashMap<>();

  /**
   * @param abandoned receives the marks that a holding has when it ends
   */
  Holdings(ClusterState state, Replica local, Timers timers, BiConsumer<Key, Mark> abandoned) {
    this.state = state;
    this.local = local;
    this.timers = timers;
    this.abandoned = abandoned;
  }

  /** What one attempt has. */
  final class Holding {
    final Claims.Claim claim;

    /** The deadline of a read that has done without a lease; null if there was none. */
    volatile @Nullable Long unleasedDeadlineNanos;

    private final Id id;
    private volatile long endNanos;

    @GuardedBy("this")
    private final Set<Key> keys = new HashSet<>();

    @GuardedBy("this")
    private final Map<Key, Export> exports = new HashMap<>(0);

    @GuardedBy("this")
    private final Map<Key, Mark> marks = new LinkedHashMap<>(0);

    @GuardedBy("this")
    private boolean isClosed;

    private Holding(Claimant claimant) {
      this.id = Id.of(claimant);
      this.claim = local.claims().open(claimant.kind(), claimant.age());
      renew();
    }

    private void renew() {
      endNanos = timers.deadlineIn(LIFE_MILLIS);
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

    /** Some keys are about to be marked; false if it is too late for that. */
    synchronized boolean marking(List<Key> some, Mark mark) {
      if (!isClosed) {
        some.forEach(key -> marks.put(key, mark));
      }
      return !isClosed;
    }

    /** The marks of some keys are about to end. */
    synchronized void ending(List<Key> some) {
      some.forEach(marks::remove);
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
        some.forEach(claim::release);
      }
    }

    void close() {
      Map<Key, Mark> open;
      synchronized (this) {
        isClosed = true;
        exports.values().forEach(export -> export.row().close());
        exports.clear();
        open = new LinkedHashMap<>(marks);
        marks.clear();
      }
      holdings.remove(id, this);
      open.forEach(abandoned);
      claim.close();
    }
  }

  /** The holding of an attempt, which lasts until these keys are released. */
  Holding open(Claimant claimant, List<Key> keys) {
    Holding holding = holdings.computeIfAbsent(Id.of(claimant), id -> new Holding(claimant));
    synchronized (holding) {
      holding.keys.addAll(keys);
    }
    holding.renew();
    return holding;
  }

  /** Finds and renews the holding of an attempt; null if it has none. */
  @Nullable Holding find(Claimant claimant) {
    Holding holding = holdings.get(Id.of(claimant));
    if (holding != null) {
      holding.renew();
    }
    return holding;
  }

  /** The claim of an attempt; null if it has none. */
  Claims.@Nullable Claim claimOf(Claimant claimant) {
    Holding holding = find(claimant);
    return holding == null ? null : holding.claim;
  }

  void release(Claimant claimant, List<Key> keys) {
    Holding holding = find(claimant);
    if (holding != null) {
      holding.release(keys);
    }
  }

  void close(Claimant claimant) {
    Holding holding = find(claimant);
    if (holding != null) {
      holding.close();
    }
  }

  /** Ends the holdings of silent executors, and the waits for claims that take too long. */
  void tick(long nowNanos) {
    for (Holding holding : holdings.values()) {
      if (nowNanos - holding.endNanos >= 0 || !state.isLive(new NodeId(holding.id.executor()))) {
        holding.close();
      }
    }
    local.claims().tick(nowNanos);
  }
}
