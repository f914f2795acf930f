package dev.rondo.storage.rocksdb;

import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.tree.PageSource;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The rows that are newer than the table's, by physical key. The log has all changes, so a crash
 * loses none. The table receives a row later, once for many changes.
 *
 * <p>Changes go to the current {@link Generation}. When it is large enough it is ended, and written
 * to the table while the next one grows; so there are at most two. A row that is in neither is up
 * to date in the table.
 */
final class ChangedRows {
  private final InstantSource clock;
  private volatile Generation current = new Generation(false);

  /** The generation that is being written to the table. */
  private volatile @Nullable Generation ended;

  ChangedRows(InstantSource clock) {
    this.clock = clock;
  }

  /** Rows that changed in one period. */
  static final class Generation {
    private final ChangedRowMap map = new ChangedRowMap();

    private final ExpiryQueue expiries = new ExpiryQueue();
    private final AtomicLong weightBytes = new AtomicLong();
    private final AtomicLong rows = new AtomicLong();
    private final AtomicLong heaviestTreeBytes = new AtomicLong();
    private final AtomicLong replayCost = new AtomicLong();
    private final Set<Key> moved = ConcurrentHashMap.newKeySet();
    private final AtomicLong lastMove = new AtomicLong();
    private final boolean replacesTable;
    private boolean isBegun;

    /**
     * Whether everything was removed after these changes, so that they are not visible any more.
     */
    private volatile boolean obsolete;

    private volatile boolean movesToCache;

    /**
     * @param replacesTable whether everything was removed before the first of these changes
     */
    Generation(boolean replacesTable) {
      this.replacesTable = replacesTable;
    }

    @Nullable ChangedRow get(Key physical) {
      return map.get(physical);
    }

    private void remove(Key physical) {
      ChangedRow row = get(physical);
      if (row != null) {
        map.remove(row);
        rows.decrementAndGet();
        weightBytes.addAndGet(-row.weightBytes());
      }
    }

    /** The rows of a slot, in no order. */
    Collection<ChangedRow> inSlot(int slot) {
      return map.inSlot(slot);
    }

    /** The rows of a slot in the order of the table; must not be changed. */
    List<ChangedRow> ordered(int slot) {
      return map.ordered(slot);
    }

    /** The sources and targets of {@link TreeMove}s. */
    List<ChangedRow> moved() {
      return moved.stream().map(this::get).filter(Objects::nonNull).toList();
    }

    /** Whether {@link TableBatch#begin} is done. */
    boolean isBegun() {
      return isBegun;
    }

    void begun() {
      isBegun = true;
    }

    long lastMove() {
      return lastMove.get();
    }

    /** The expiry index of these rows. */
    ExpiryQueue expiries() {
      return expiries;
    }

    long weightBytes() {
      return weightBytes.get();
    }

    /** The most memory that one large collection has taken. */
    long heaviestTreeBytes() {
      return heaviestTreeBytes.get();
    }

    long rows() {
      return rows.get();
    }

    /** What reading the log of these changes would cost: see {@link TableLimits#replayCost}. */
    long replayCost() {
      return replayCost.get();
    }

    void addReplayCost(long cost) {
      replayCost.addAndGet(cost);
    }

    boolean replacesTable() {
      return replacesTable;
    }

    /** The table has the rows. From here on their memory counts as that of the cache. */
    void moveToCache() {
      movesToCache = true;
    }

    boolean isObsolete() {
      return obsolete;
    }

    boolean isEmpty() {
      return rows.get() == 0 && !replacesTable;
    }
  }

  private int nowSecond() {
    return (int) (clock.millis() / 1000);
  }

  /**
   * The changed row of a key; null when the table is up to date.
   *
   * @param isUse whether the contents will be used
   */
  @Nullable StoredRow get(Key physical, boolean isUse) {
    // the current one first: if it is ended meanwhile, it is found as the ended one
    Generation latest = current;
    ChangedRow row = latest.get(physical);
    Generation earlier = null;
    if (row == null && !latest.replacesTable) {
      earlier = ended;
      row = earlier == null ? null : earlier.get(physical);
    }
    if (row == null) {
      boolean isRemoved = latest.replacesTable || (earlier != null && earlier.replacesTable);
      return isRemoved ? StoredRow.ABSENT : null;
    }
    if (isUse) {
      row.use(nowSecond());
    }
    return row.row();
  }

  /**
   * Makes a change visible; called under the key's lock, after it was appended to the open batch.
   */
  void show(RowChange change) {
    Generation generation = current;
    ChangedRow row = generation.get(change.key());
    int now = nowSecond();
    if (row == null) {
      row = new ChangedRow(change.key(), change.before(), change.after(), now);
      row.shares(sharedBytes(change));
      generation.map.add(row);
      change.isFirst(true);
      generation.rows.incrementAndGet();
      generation.weightBytes.addAndGet(row.weightBytes());
    } else {
      long grown = change.after().entry().weightBytes() - row.row().entry().weightBytes();
      row.become(change.after(), now);
      if (grown != 0) {
        generation.weightBytes.addAndGet(grown);
      }
    }
    if (change.after().entry().elements() instanceof TreeElements) {
      generation.heaviestTreeBytes.accumulateAndGet(row.weightBytes(), Math::max);
    }
    if (change.kind() == RowChange.Kind.ATTACH) {
      row.attached((TreeElements) change.after().entry().elements());
    }
    if (change.kind() == RowChange.Kind.MOVE) {
      generation.moved.add(change.move().source());
      generation.moved.add(change.key());
      generation.lastMove.accumulateAndGet(change.move().number(), Math::max);
    }
    if (change.addsIndexRow()) {
      generation.expiries.add(change.after().indexedExpiryMillis(), change.key());
    }
  }

  /**
   * The pages that a tree shares with the generation that is being written. Counted twice, one busy
   * collection would stop all writers until that is done. Half of them stay counted, because a
   * change copies pages.
   */
  private long sharedBytes(RowChange change) {
    Generation earlier = ended;
    boolean isShared =
        earlier != null
            && !earlier.movesToCache
            && change.kind() == RowChange.Kind.DELTA
            && change.after().entry().elements() instanceof TreeElements
            && earlier.get(change.key()) != null;
    return isShared ? change.before().entry().weightBytes() / 2 : 0;
  }

  /**
   * A row was written to the table, so its next change counts fully. Called under the key's lock.
   */
  void endSharing(Key physical) {
    reweigh(physical, row -> row.shares(0));
  }

  /**
   * A row was written to the table, and has changed since: the pages that the table has are not
   * held in memory any more. Called under the key's lock.
   */
  void release(Key physical, LongFunction<PageSource> pagesOf) {
    reweigh(
        physical,
        row -> {
          if (row.tableCollection() != 0) {
            row.release(pagesOf.apply(row.tableCollection()));
          }
        });
  }

  private void reweigh(Key physical, Consumer<ChangedRow> change) {
    Generation generation = current;
    ChangedRow row = generation.get(physical);
    if (row != null) {
      long before = row.weightBytes();
      change.accept(row);
      generation.weightBytes.addAndGet(row.weightBytes() - before);
    }
  }

  /**
   * Undoes a change that the log does not have; called with everything locked, for the last change
   * first.
   */
  void undo(RowChange change) {
    for (Generation generation : generations()) {
      ChangedRow row = generation.get(change.key());
      if (row != null) {
        if (change.isFirst()) {
          generation.remove(change.key());
        } else {
          row.become(change.before(), row.lastUseSecond());
        }
        return;
      }
    }
  }

  /** Drops what the log has made of a row so far, because the table's row is newer. */
  void forget(Key physical) {
    current.remove(physical);
  }

  /** Removes all rows; called with everything locked. Returns the earlier changes. */
  Generation removeEverything() {
    Generation before = current;
    before.obsolete = true;
    Generation earlier = ended;
    if (earlier != null) {
      earlier.obsolete = true;
    }
    current = new Generation(true);
    return before;
  }

  /** Undoes a removal of everything that the log does not have. */
  void restore(Generation before) {
    before.obsolete = false;
    Generation earlier = ended;
    if (earlier != null) {
      earlier.obsolete = before.replacesTable;
    }
    current = before;
  }

  /**
   * Ends the current generation, with everything locked; the previous one must have been written.
   */
  Generation end() {
    if (ended != null) {
      throw new IllegalStateException("a generation is being written already");
    }
    Generation last = current;
    ended = last;
    current = new Generation(false);
    return last;
  }

  /** The ended generation is in the table. */
  void written() {
    ended = null;
  }

  /** The existing generations, the latest first. */
  List<Generation> generations() {
    Generation latest = current;
    Generation earlier = latest.replacesTable ? null : ended;
    return earlier == null ? List.of(latest) : List.of(latest, earlier);
  }

  Generation current() {
    return current;
  }

  /** The generation that is being written to the table, or null. */
  @Nullable Generation ended() {
    return ended;
  }

  long weightBytes() {
    Generation earlier = ended;
    return current.weightBytes() + (earlier == null ? 0 : earlier.weightBytes());
  }

  /** The memory that the cache must leave to these rows. */
  long uncachedBytes() {
    Generation earlier = ended;
    return current.weightBytes()
        + (earlier == null || earlier.movesToCache ? 0 : earlier.weightBytes());
  }

  long size() {
    Generation earlier = ended;
    return current.rows() + (earlier == null ? 0 : earlier.rows());
  }

  void setIdleMillis(Key physical, long idleMillis) {
    for (Generation generation : generations()) {
      ChangedRow row = generation.get(physical);
      if (row != null) {
        row.lastUsed((int) Math.max(0, nowSecond() - idleMillis / 1000));
        return;
      }
    }
  }

  /** How many milliseconds ago a row was used, to about a second; -1 when it is not here. */
  long idleMillis(Key physical) {
    for (Generation generation : generations()) {
      ChangedRow row = generation.get(physical);
      if (row != null) {
        return Math.max(0, nowSecond() - row.lastUseSecond()) * 1000L;
      }
    }
    return -1;
  }
}
