package dev.rondo.storage.rows;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.change.PhysicalDatabases;
import dev.rondo.storage.change.StripedLocks;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.memory.RowMemory;
import dev.rondo.storage.table.TableRows;
import dev.rondo.storage.table.UnreadableRows;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds rows: in memory, or else on the disk. Keys are physical here.
 *
 * <p>What is found without the key's lock is a row as it was at some moment during the call, unless
 * a change was being made visible: see {@link StripedLocks#isChanging}.
 */
public final class RowLookup {
  private final RowMemory memory;
  private final TableRows table;
  private final StripedLocks locks;
  private final PhysicalDatabases databases;
  private final UnreadableRows unreadable;
  private final MemorySearches searches = new MemorySearches();
  private volatile LongPredicate largeReads = _ -> true;
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();
  private final LongAdder diskReads = new LongAdder();
  private final AtomicInteger readsInFlight = new AtomicInteger();

  public RowLookup(
      RowMemory memory,
      TableRows table,
      StripedLocks locks,
      PhysicalDatabases databases,
      UnreadableRows unreadable) {
    this.memory = memory;
    this.table = table;
    this.locks = locks;
    this.databases = databases;
    this.unreadable = unreadable;
  }

  /**
   * A row with the version of its stripe from before it was read.
   *
   * @param key the physical key that was read; if its database got another id before the version
   *     was taken, this row is stale
   */
  public record Loaded(Key key, StoredRow row, long stripeVersion) {
    /** Whether no row of its stripe has changed since it was read. */
    public boolean isCurrent(StripedLocks locks) {
      return stripeVersion == locks.version(StripedLocks.stripeOf(key));
    }
  }

  private long version(Key physical) {
    return locks.version(StripedLocks.stripeOf(physical));
  }

  /**
   * Returns the row if it is in memory; {@link StoredRow#ABSENT} if it does not exist; null if the
   * disk must be read, or the row is unreadable.
   *
   * @param borrows see {@link RowMemory#get(Key, boolean, boolean)}
   */
  @Nullable StoredRow inMemory(Key physical, boolean needsElements, boolean borrows) {
    long version = version(physical);
    StoredRow known = memory.get(physical, needsElements, borrows);
    if (known != null && known.serves(needsElements)) {
      hits.increment();
      return known;
    }
    if ((known != null && known.body() != null) || !searches.isWorthwhile()) {
      return null;
    }
    StoredRow found = table.rowInMemory(physical, needsElements);
    searches.ended(found != null);
    if (found == null || found.isUnreadable()) {
      return null;
    }
    keep(physical, found, null, version);
    if (!found.serves(needsElements)) {
      return null;
    }
    misses.increment();
    return found;
  }

  /**
   * Returns the row, from the disk if necessary; {@link StoredRow#UNREADABLE} when it cannot be
   * read. Not for event loops.
   */
  Loaded load(Key physical, boolean needsElements) {
    return load(physical, needsElements ? Long.MAX_VALUE : -1);
  }

  /** As {@link #load}, but leaves a body on the disk if it is larger than {@code maxBodyBytes}. */
  Loaded load(Key physical, long maxBodyBytes) {
    boolean needsElements = maxBodyBytes >= 0;
    long version = version(physical);
    StoredRow known = memory.get(physical, needsElements);
    if (known != null && known.serves(needsElements)) {
      hits.increment();
      return new Loaded(physical, known, version);
    }
    diskReads.increment();
    misses.increment();
    readsInFlight.incrementAndGet();
    try {
      Keeper keeper = (row, body) -> keep(physical, row, body, version);
      return new Loaded(physical, read(physical, known, maxBodyBytes, largeReads, keeper), version);
    } finally {
      readsInFlight.decrementAndGet();
    }
  }

  /** Whether a {@link #load} is waiting for the disk. */
  public boolean isReadingDisk() {
    return readsInFlight.get() > 0;
  }

  /**
   * Caches a row that was last used {@code idleSeconds} ago, without counting a read. The contents
   * of a value that is larger than a session stay on the disk.
   */
  public void preload(Key physical, int idleSeconds) {
    int stripe = StripedLocks.stripeOf(physical);
    long version = locks.version(stripe);
    StoredRow known = memory.peek(physical);
    if ((known != null && known.serves(true)) || !databases.isInUse(physical.database())) {
      return;
    }
    StoredRow head = known != null ? known : table.row(physical, false);
    Body body = head.body();
    TableRows.Whole whole = body != null && body.isLogged() ? table.withBody(physical, head) : null;
    StoredRow row = whole == null ? head : whole.row();
    if (!row.isAbsent() && !row.isUnreadable()) {
      locks.lock(stripe);
      try {
        if (mayCache(physical, version)) {
          memory.cache(physical, row, whole == null ? null : whole.body(), idleSeconds);
        }
      } finally {
        locks.unlock(stripe);
      }
    }
  }

  /**
   * Reads a row for background work, from the disk if necessary. The row is not cached, and the
   * read does not count as a use.
   */
  public Loaded find(Key physical, boolean needsElements) {
    long version = version(physical);
    StoredRow known = needsElements ? memory.peek(physical) : memory.get(physical, false);
    boolean serves = known != null && known.serves(needsElements);
    return new Loaded(
        physical,
        known != null && serves
            ? known
            : read(physical, known, needsElements ? Long.MAX_VALUE : -1, _ -> true, (_, _) -> {}),
        version);
  }

  /**
   * Runs background work on a row's version under its lock. The row is read before the lock is
   * taken, so the lock is rarely held during a disk read.
   */
  boolean whileLocked(Key physical, Predicate<StoredRow> work) {
    return whileLocked(find(physical, false), work);
  }

  /**
   * Runs work under the lock of a row that was already read. Rereads the row if it may have
   * changed.
   */
  boolean whileLocked(Loaded loaded, Predicate<StoredRow> work) {
    Key physical = loaded.key();
    int stripe = StripedLocks.stripeOf(physical);
    locks.lock(stripe);
    try {
      boolean isPresent = loaded.stripeVersion() == locks.version(stripe);
      return work.test((isPresent ? loaded : find(physical, false)).row());
    } finally {
      locks.unlock(stripe);
    }
  }

  /** Receives what was read from the table. */
  private interface Keeper {
    void keep(StoredRow row, byte @Nullable [] body);
  }

  /**
   * Reads from the table the part of a row that is not in memory. A head names its body, so a read
   * that overlaps the table's writer detects the change and starts again.
   */
  private StoredRow read(
      Key physical,
      @Nullable StoredRow inMemory,
      long maxBodyBytes,
      LongPredicate pool,
      Keeper keeper) {
    boolean needsElements = maxBodyBytes >= 0;
    long missingBody = Body.NO_ID;
    for (StoredRow known = inMemory; ; known = memory.peek(physical)) {
      if (known != null && known.serves(needsElements)) {
        return known;
      }
      StoredRow head =
          known != null && known.body() != null ? known : table.row(physical, needsElements);
      Body body = head.body();
      if (body == null || head.entry().elements().weightBytes() > maxBodyBytes) {
        keeper.keep(head, null);
        return head;
      }
      if (body.id() == missingBody) {
        unreadable.found(physical, null);
        return StoredRow.UNREADABLE;
      }
      TableRows.Whole whole =
          body.isLarge() ? withLargeBody(physical, head, pool) : table.withBody(physical, head);
      if (whole != null) {
        keeper.keep(whole.row(), whole.body());
        return whole.row();
      }
      missingBody = body.id();
    }
  }

  private TableRows.@Nullable Whole withLargeBody(
      Key physical, StoredRow head, LongPredicate pool) {
    long bytes = 2 * head.entry().elements().weightBytes(); // the body, and its decoded form
    if (!pool.test(bytes)) {
      throw StoreException.overloaded("node-memory has no room to read a large value");
    }
    try {
      return table.withBody(physical, head);
    } finally {
      boolean _ = pool.test(-bytes);
    }
  }

  /** See {@link dev.rondo.storage.store.Store#chargeLargeReads}. */
  public void chargeLargeReads(LongPredicate pool) {
    largeReads = pool;
  }

  /** See {@link dev.rondo.storage.store.Store#holdRead}. */
  public boolean holdRead(long bytes) {
    return largeReads.test(bytes);
  }

  /**
   * Returns what is still known of a row that may be unreadable: its version, its place in the
   * expiry index, and its tree or body. With that, replacing the row leaves no orphans.
   */
  StoredRow remains(Key physical, StoredRow row) {
    return row.isUnreadable() ? find(physical, false).row() : row;
  }

  /**
   * Caches a row that was read, unless it may have changed since. Rows of a dropped database are
   * not cached, because its id will be reused.
   */
  private void keep(Key physical, StoredRow row, byte @Nullable [] body, long version) {
    int stripe = StripedLocks.stripeOf(physical);
    if (!row.isAbsent() && !row.isUnreadable() && locks.tryLock(stripe)) {
      try {
        if (mayCache(physical, version)) {
          memory.cache(physical, row, body);
        }
      } finally {
        locks.unlock(stripe);
      }
    }
  }

  private boolean mayCache(Key physical, long version) {
    return version(physical) == version && databases.isInUse(physical.database());
  }

  /** Reads answered from the rows in memory, since start. */
  public long hits() {
    return hits.sum();
  }

  /** The misses that RocksDB could not answer from its memory either. */
  public long diskReads() {
    return diskReads.sum();
  }

  /** Reads that went to RocksDB, since start. */
  public long misses() {
    return misses.sum();
  }
}
