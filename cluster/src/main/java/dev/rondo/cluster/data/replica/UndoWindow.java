package dev.rondo.cluster.data.replica;

import dev.rondo.storage.store.FlushedRows;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.store.StoreTransaction;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The time after a flush in which it can be undone: {@code cluster/UNDO.md}. Meanwhile writes note
 * what they remove, and tombstones are kept. Thread-safe.
 */
public final class UndoWindow {
  /** What the window depends on in a cluster. */
  public interface Cluster {

    /** Whether this node's copy may lack acknowledged writes. */
    boolean isRecovering();

    /** The epoch of the ring in use. */
    long epoch();
  }

  private final Store store;

  private final boolean isSingle;
  private final IntToLongFunction lastFlush;
  private volatile @Nullable Cluster cluster;

  /**
   * @param lastFlush see {@link Replica#lastFlush}
   */
  UndoWindow(Store store, boolean isSingle, IntToLongFunction lastFlush) {
    this.lastFlush = lastFlush;
    this.store = store;

    this.isSingle = isSingle;
  }

  /** Sets the state of the cluster. Must be called before a member serves requests. */
  public void follow(Cluster state) {
    cluster = state;
  }

  /**
   * Whether a flush of a database may still be undone. In a cluster that depends only on the time,
   * because other nodes may retain rows that this one does not.
   */
  public boolean isOpen(int database) {
    FlushedRows rows = store.flushedRows();
    if (isSingle) {
      return rows.retention().has(database);
    }
    long flushTime = lastFlush.applyAsLong(database);
    return flushTime != 0 && !rows.hasExpired(flushTime) && cluster != null;
  }

  /**
   * Empties a database, and retains its rows if possible.
   *
   * @param upTo see {@link StoreTransaction.Rows#flush(int, long)}
   * @param time the hybrid time of the flush
   */
  void flush(StoreTransaction.Rows rows, int database, long upTo, long time) {
    store.flushedRows().flushing(time);
    Cluster state = cluster;
    boolean isComplete = isSingle || (state != null && !state.isRecovering());
    if (isComplete && store.flushedRows().acceptsMore()) {
      rows.flushAndRetain(database, upTo, time, state == null ? 0 : state.epoch());
    } else {
      rows.flush(database, upTo);
    }
  }
}
