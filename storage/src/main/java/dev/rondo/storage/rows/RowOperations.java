package dev.rondo.storage.rows;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.change.DatabaseMap;
import dev.rondo.storage.change.PhysicalDatabases;
import dev.rondo.storage.change.RowChange;
import dev.rondo.storage.change.StripedLocks;
import dev.rondo.storage.commit.DiskGuard;
import dev.rondo.storage.counts.RowCounts;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.pages.PageMiss;
import dev.rondo.storage.pages.TreePages;
import dev.rondo.storage.rows.ChunkScanner.Range;
import dev.rondo.storage.rows.RowLookup.Loaded;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.Mutation.Outcome;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.StoreTransaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Operations on rows, each in two forms: {@code InMemory} runs on any thread and returns null if
 * the disk would have to be read; {@code Anywhere} may wait for the disk. No lock is held while a
 * row is read from the disk. A row that was read is used under the lock only if its stripe has not
 * changed since. The disk is read under locks only for a few pages of a collection, after many
 * failed attempts, and in exclusive transactions.
 */
public final class RowOperations {
  private static final Logger LOG = LoggerFactory.getLogger(RowOperations.class);

  private static final int MAX_RACES = 8;

  /** The most pages that an event loop may use for one operation on large collections. */
  private static final int MAX_PAGES_AT_ONCE = 64;

  /**
   * The most pages that are read from the disk under a lock: enough for one element. Reading them
   * before taking the lock would mean applying the change twice.
   */
  private static final int MAX_READS_UNDER_LOCK = 12;

  private final StripedLocks locks;
  private final PhysicalDatabases databases;
  private final RowLookup lookup;
  private final RowPublisher publisher;
  private final RowCounts counts;
  private final DiskGuard guard;
  private final ChunkScanner scanner;
  private final TreePages pages;

  public RowOperations(
      StripedLocks locks,
      PhysicalDatabases databases,
      RowLookup lookup,
      RowPublisher publisher,
      RowCounts counts,
      DiskGuard guard,
      ChunkScanner scanner,
      TreePages pages) {
    this.pages = pages;
    this.locks = locks;
    this.databases = databases;
    this.lookup = lookup;
    this.publisher = publisher;
    this.counts = counts;
    this.guard = guard;
    this.scanner = scanner;
  }

  /** Whether all stripes are locked, possibly for a long time. */
  public boolean isHeldExclusively() {
    return locks.isHeldExclusively();
  }

  /**
   * Reads a row.
   *
   * @param borrows whether the entry may be {@linkplain Entry#isBorrowed borrowed}
   * @param isRestartable whether using the entry may throw a {@link PageMiss}
   */
  public @Nullable StoredRow readInMemory(
      Key key, boolean needsElements, boolean borrows, boolean isRestartable) {
    int stripe = StripedLocks.stripeOf(key);
    if (StripedLocks.isChanging(locks.version(stripe))) {
      return readLocked(key, stripe, needsElements);
    }
    while (true) {
      DatabaseMap map = databases.current();
      Key physical = key.inDatabase(map.physical(key.database()));
      StoredRow row = lookup.inMemory(physical, needsElements, borrows);
      // ids of flushed databases are reused, so with an old map the result may be another row
      if (map == databases.current()) {
        return isRestartable && row != null && TreePages.needsPages(row)
            ? pages.allowCached(MAX_PAGES_AT_ONCE).limit(physical, row)
            : inMemory(row);
      }
    }
  }

  /** Returns the row, or null if using it may need pages from the disk. */
  private static @Nullable StoredRow inMemory(@Nullable StoredRow row) {
    return row == null || TreePages.needsPages(row) ? null : row;
  }

  /** Reads a row under its lock, which waits until a change in progress is visible. */
  private @Nullable StoredRow readLocked(Key key, int stripe, boolean needsElements) {
    locks.lock(stripe);
    try {
      return inMemory(lookup.inMemory(databases.physical(key), needsElements, false));
    } finally {
      locks.unlock(stripe);
    }
  }

  public StoreTransaction.Held readAnywhere(Key key, boolean needsElements) {
    while (true) {
      DatabaseMap map = databases.current();
      Key physical = key.inDatabase(map.physical(key.database()));
      Loaded loaded = lookup.load(physical, needsElements);
      if (loaded.row().isUnreadable()) {
        throw StoreException.unreadable(key);
      }
      StoreTransaction.Held held = pages.hold(physical, loaded.row());
      if (map == databases.current()
          && !StripedLocks.isChanging(loaded.stripeVersion())
          && (!TreePages.needsPages(loaded.row()) || loaded.isCurrent(locks))) {
        return held;
      }
      held.close();
    }
  }

  /**
   * Passes on an entry with its contents, unless the row is absent, unreadable or being changed.
   * The key does not count as used, and its row is not cached.
   */
  void peek(Key key, Consumer<Entry> reader) {
    DatabaseMap map = databases.current();
    Loaded loaded = lookup.find(databases.physical(key), true);
    if (loaded.row().isUnreadable() || StripedLocks.isChanging(loaded.stripeVersion())) {
      return;
    }
    try (StoreTransaction.Held held = pages.hold(loaded.key(), loaded.row())) {
      Entry entry = held.entry();
      if (entry != null && loaded.isCurrent(locks) && map == databases.current()) {
        reader.accept(entry);
      }
    }
  }

  /**
   * Changes a row.
   *
   * @param borrows whether the result may be {@linkplain Entry#isBorrowed borrowed}
   */
  public <T extends @Nullable Object> @Nullable Outcome<T> mutateInMemory(
      Key key, Mutation<T> mutation, boolean borrows) {
    try {
      return mutate(key, mutation, null, Disk.FOR_FEW_PAGES, borrows);
    } catch (ContentsNeeded again) {
      return null;
    }
  }

  public <T extends @Nullable Object> T mutateAnywhere(Key key, Mutation<T> mutation) {
    try {
      return mutateLoaded(key, mutation);
    } catch (ContentsNeeded again) {
      return mutateLoaded(key, withElements(mutation));
    }
  }

  /**
   * Makes a mutation run again with the contents loaded. A row without a body cannot keep contents
   * that were not read.
   */
  private static final class ContentsNeeded extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ContentsNeeded() {
      super("the contents are not loaded", null, false, false);
    }
  }

  private static <T extends @Nullable Object> Mutation<T> withElements(Mutation<T> mutation) {
    return new Mutation<>() {
      @Override
      public Outcome<T> apply(@Nullable Entry stored) {
        return mutation.apply(stored);
      }

      @Override
      public void applied() {
        mutation.applied();
      }

      @Override
      public boolean needsVersion() {
        return mutation.needsVersion();
      }
    };
  }

  private <T extends @Nullable Object> T mutateLoaded(Key key, Mutation<T> mutation) {
    for (int races = 0; ; races++) {
      Loaded loaded = lookup.load(databases.physical(key), mutation.needsElements());
      Outcome<T> outcome = null;
      if (usesPages(loaded.row(), mutation.needsElements())) {
        outcome = mutate(key, mutation, loaded, Disk.FOR_FEW_PAGES, false);
        if (outcome == null) {
          readPages(loaded, mutation);
        }
      }
      if (outcome == null) {
        outcome =
            mutate(key, mutation, loaded, races < MAX_RACES ? Disk.FOR_PAGES : Disk.FOR_ALL, false);
      }
      if (outcome != null) {
        return outcome.result();
      }
    }
  }

  /**
   * Reads the pages of a large collection that a mutation will need, by trying it without the lock.
   * The result is ignored.
   */
  private void readPages(Loaded loaded, Mutation<?> mutation) {
    try (StoreTransaction.Held held = pages.hold(loaded.key(), loaded.row())) {
      if (loaded.isCurrent(locks)) {
        var _ = mutation.apply(held.entry());
      }
    } catch (RuntimeException refused) {
      // if it fails again under the lock, that failure is returned
      LOG.trace("a mutation of a large collection", refused);
    }
  }

  /** What may be read from the disk while a lock is held. */
  private enum Disk {
    /** Nothing on an event loop; a few pages on other threads. */
    FOR_FEW_PAGES,
    /** Pages of a large collection that have just been evicted from the cache. */
    FOR_PAGES,
    FOR_ALL
  }

  private <T extends @Nullable Object> @Nullable Outcome<T> mutate(
      Key key, Mutation<T> mutation, @Nullable Loaded loaded, Disk disk, boolean borrows) {
    int stripe = StripedLocks.stripeOf(key);
    if (loaded != null) {
      locks.lock(stripe);
    } else if (!locks.lockSoon(stripe)) {
      return null;
    }
    try {
      Key physical = databases.physical(key);
      StoredRow before =
          rowUnderLock(physical, mutation.needsElements(), loaded, disk == Disk.FOR_ALL, borrows);
      boolean usesPages = before != null && usesPages(before, mutation.needsElements());
      if (before == null) {
        return null;
      }
      if (before.isUnreadable() && mutation.needsVersion()) {
        throw StoreException.unreadable(key);
      }
      Outcome<T> outcome =
          usesPages && disk == Disk.FOR_FEW_PAGES
              ? pages.applyWithin(
                  physical,
                  before,
                  mutation,
                  loaded == null ? MAX_PAGES_AT_ONCE : Integer.MAX_VALUE,
                  loaded == null ? 0 : MAX_READS_UNDER_LOCK)
              : mutation.apply(before.entryOrNull());
      if (outcome == null) {
        return null;
      }
      Entry after = outcome.entry();
      if (after != null
          && !after.isLoaded()
          && before.body() == null
          && !mutation.needsElements()) {
        throw new ContentsNeeded();
      }
      RowChange change =
          borrows && before.entry().isBorrowed()
              ? changeOfHead(physical, before.unloaded(), outcome)
              : pages.change(physical, lookup.remains(physical, before), outcome);
      if (change != null) {
        guard.admit(change, databases.current());
        pages.publishing(change);
        publisher.publish(change);
      }
      mutation.applied();
      return outcome;
    } finally {
      locks.unlock(stripe);
    }
  }

  /**
   * Builds a change without the borrowed contents. The change is kept for a possible undo, and
   * would outlive them.
   */
  private @Nullable RowChange changeOfHead(Key physical, StoredRow head, Outcome<?> outcome) {
    Entry after = outcome.entry();
    return after == null || after.isTombstone()
        ? pages.change(physical, head, outcome)
        : RowChange.put(physical, head, after.with(head.entry().elements()), pages);
  }

  private static boolean usesPages(StoredRow row, boolean needsElements) {
    return needsElements && TreePages.needsPages(row);
  }

  /**
   * Returns the current row: the one loaded earlier if it is still valid, or else from memory, or
   * from the disk if {@code diskUnderLock}. Otherwise null.
   */
  private @Nullable StoredRow rowUnderLock(
      Key physical,
      boolean needsElements,
      @Nullable Loaded loaded,
      boolean diskUnderLock,
      boolean borrows) {
    if (loaded != null && loaded.key().equals(physical) && loaded.isCurrent(locks)) {
      return loaded.row();
    }
    return diskUnderLock
        ? lookup.load(physical, needsElements).row()
        : lookup.inMemory(physical, needsElements, borrows);
  }

  public <T extends @Nullable Object> @Nullable Result<T> transactInMemory(
      List<Key> named, StoreTransaction<T> work) {
    try {
      return transactIfCached(named, work);
    } catch (PageMiss again) {
      return null;
    }
  }

  private <T extends @Nullable Object> @Nullable Result<T> transactIfCached(
      List<Key> named, StoreTransaction<T> work) {
    int[] stripes = StripedLocks.stripesOf(named);
    if (!locks.lockSoon(stripes)) {
      return null;
    }
    try {
      TreePages.Allowance allowance = pages.allowCached(MAX_PAGES_AT_ONCE);
      boolean isRestartable = work.isRestartable();
      Named base = isRestartable ? new Lazy(named.size(), allowance) : new Named(named.size());
      for (Key key : named) {
        Key physical = databases.physical(key);
        StoredRow row = lookup.inMemory(physical, !isRestartable, false);
        if (row == null || base.isFull() || (TreePages.needsPages(row) && !isRestartable)) {
          return null;
        }
        base.put(physical, allowance.limit(physical, row));
      }
      return new Result<>(runLocked(stripes, base, work, allowance::close));
    } finally {
      locks.unlock(stripes);
    }
  }

  /**
   * Runs a transaction, loading its rows before it locks them. A transaction with many keys locks
   * all stripes, so it must do as little as possible under the locks.
   */
  public <T extends @Nullable Object> T transactAnywhere(Set<Key> named, StoreTransaction<T> work) {
    List<Key> keys = List.copyOf(named);
    int[] stripes = StripedLocks.stripesOf(keys);
    for (int races = 0; ; races++) {
      List<Loaded> loaded = new ArrayList<>(keys.size());
      Named base = new Named(keys.size());
      for (Key key : keys) {
        Loaded found = preload(databases.physical(key), base.isFull());
        loaded.add(found);
        base.put(found.key(), found.row());
      }
      locks.lock(stripes);
      try {
        if (refresh(keys, loaded, base, races >= MAX_RACES)) {
          return runLocked(stripes, base, work, () -> {});
        }
      } finally {
        locks.unlock(stripes);
      }
    }
  }

  /**
   * Loads a row for a transaction. A body that is not kept is read nevertheless, so that the
   * operating system has it when the work needs it under the locks.
   */
  private Loaded preload(Key physical, boolean isFull) {
    if (!isFull) {
      return lookup.load(physical, MapElements.MAX_PRELOADED_BYTES);
    }
    Loaded head = lookup.load(physical, false);
    Body body = head.row().body();
    if (body == null) {
      return head.row().serves(true) ? head : lookup.load(physical, true);
    }
    if (!head.row().serves(true) && !body.isLarge()) {
      var _ = lookup.find(physical, true);
    }
    return head;
  }

  /**
   * Replaces the rows that may have changed since they were loaded; false if one is not in memory.
   */
  private boolean refresh(List<Key> keys, List<Loaded> loaded, Named base, boolean diskUnderLock) {
    for (int i = 0; i < keys.size(); i++) {
      Key physical = databases.physical(keys.get(i));
      if (!loaded.get(i).key().equals(physical) || !loaded.get(i).isCurrent(locks)) {
        StoredRow row = rowUnderLock(physical, !base.isFull(), null, diskUnderLock, false);
        if (row == null) {
          return false;
        }
        base.put(physical, row);
      }
    }
    return true;
  }

  private <T extends @Nullable Object> T runLocked(
      int[] stripes, Named base, StoreTransaction<T> work, Runnable afterWork) {
    StagedRows transaction = new StagedRows(base, databases.current(), false);
    T result;
    try {
      result = work.run(transaction);
      afterWork.run();
      publisher.publish(stripes, transaction.operations());
    } catch (RuntimeException | Error e) {
      work.discarded();
      throw e;
    }
    work.applied();
    return result;
  }

  public <T extends @Nullable Object> T transactExclusively(StoreTransaction<T> work) {
    locks.lockExclusively();
    try {
      StagedRows transaction = new StagedRows(new Anywhere(), databases.current(), true);
      T result = work.run(transaction);
      publisher.publish(StripedLocks.allStripes(), transaction.operations());
      publisher.flushed(transaction.emptied());
      work.applied();
      return result;
    } finally {
      locks.unlockExclusively();
    }
  }

  /** Returns a chunk of rows that an earlier scan has read; null if they have to be read. */
  public @Nullable ScanChunk scanInMemory(int database, long cursor, int maxRows) {
    return publisher.windows().find(databases.current(), database, cursor, maxRows);
  }

  public ScanChunk scan(int database, long cursor, int maxRows) {
    while (true) {
      DatabaseMap map = databases.current();
      Range range = Range.ofDatabase(database, map.physical(database));
      ScanChunk chunk =
          publisher
              .windows()
              .read(
                  map,
                  database,
                  cursor,
                  maxRows,
                  rows -> scanner.scan(range, cursor, rows, _ -> {}));
      if (map == databases.current()) {
        return chunk;
      }
    }
  }

  public ScanChunk scanSlots(int firstSlot, int lastSlot, long cursor, int maxRows) {
    while (true) {
      DatabaseMap map = databases.current();
      Range range = new Range(map::logical, firstSlot, lastSlot, true);
      ScanChunk chunk = scanner.scan(range, cursor, maxRows, _ -> {});
      if (map == databases.current()) {
        return chunk;
      }
    }
  }

  public long flushedUpTo(int database) {
    return databases.current().flushedUpTo(database);
  }

  public long size(int database) {
    return counts.live(databases.current().physical(database));
  }

  public long sizeWithExpiry(int database) {
    return counts.expiring(databases.current().physical(database));
  }

  public long bytes(int database) {
    return Math.max(0, counts.bytes(databases.current().physical(database)));
  }

  /** A transaction's view of everything; all stripes are locked. */
  private class Anywhere implements StagedRows.Base {
    @Override
    public StoredRow row(Key physical, boolean needsElements) {
      return lookup.load(physical, true).row();
    }

    @Override
    public StoredRow remains(Key physical, StoredRow row) {
      return lookup.remains(physical, row);
    }

    @Override
    public long rows(int id) {
      return counts.rows(id);
    }

    @Override
    public long live(int id) {
      return counts.live(id);
    }

    @Override
    public TreePages pages() {
      return pages;
    }

    @Override
    public void admit(RowChange change) {
      guard.admit(change, databases.current());
    }

    @Override
    public ScanChunk scan(
        int logical, int id, long cursor, int maxRows, ChunkScanner.Overlay changed) {
      return scanner.scan(Range.ofDatabase(logical, id), cursor, maxRows, changed);
    }
  }

  /** The view of a transaction that named its keys. */
  private class Named extends Anywhere {
    private final Map<Key, StoredRow> rows;

    private long bodyBytes;

    Named(int keys) {
      this.rows = HashMap.newHashMap(keys);
    }

    /** Whether further rows are kept without their bodies. */
    boolean isFull() {
      return bodyBytes > MapElements.MAX_PRELOADED_BYTES;
    }

    void put(Key physical, StoredRow row) {
      StoredRow replaced = rows.put(physical, row);
      bodyBytes +=
          StagedRows.bodyBytes(row) - (replaced == null ? 0 : StagedRows.bodyBytes(replaced));
    }

    @Override
    public StoredRow row(Key physical, boolean needsElements) {
      StoredRow row = rows.get(physical);
      if (row == null) {
        throw new IllegalArgumentException("the transaction did not name the key " + physical);
      }
      return row.isUnreadable() || row.serves(needsElements || row.body() == null)
          ? row
          : withContents(physical);
    }

    StoredRow withContents(Key physical) {
      return super.row(physical, true);
    }
  }

  /**
   * The view of restartable work on an event loop. It decodes a body only when the work needs it,
   * so that replacing a session neither decompresses the old one nor waits for the disk.
   */
  private final class Lazy extends Named {
    private final TreePages.Allowance allowance;

    Lazy(int keys, TreePages.Allowance allowance) {
      super(keys);
      this.allowance = allowance;
    }

    @Override
    StoredRow withContents(Key physical) {
      StoredRow found = isFull() ? null : lookup.inMemory(physical, true, false);
      if (found == null) {
        throw new PageMiss();
      }
      StoredRow row = allowance.limit(physical, found);
      put(physical, row);
      return row;
    }
  }
}
