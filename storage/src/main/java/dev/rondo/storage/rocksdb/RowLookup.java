package dev.rondo.storage.rocksdb;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.RowKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds rows: among those that changed, then in the cache, then in the table. Keys are physical
 * here.
 *
 * <p>What is found without the key's lock is a row as it was at some moment during the call, unless
 * a change was being made visible: see {@link StripedLocks#isChanging}.
 */
final class RowLookup {
  /** Keys that are looked up in the table together. */
  private static final int BATCH_KEYS = 64;

  private final EntryCache cache;
  private final ChangedRows changed;
  private final RocksFiles files;
  private final StripedLocks locks;
  private final PhysicalDatabases databases;
  private final TreePages pages;
  private final UnreadableRows unreadable;
  private final MemorySearches ofContents = new MemorySearches();
  private final MemorySearches ofVersions = new MemorySearches();
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();
  private final LongAdder diskReads = new LongAdder();

  RowLookup(
      EntryCache cache,
      ChangedRows changed,
      RocksFiles files,
      StripedLocks locks,
      PhysicalDatabases databases,
      TreePages pages,
      UnreadableRows unreadable) {
    this.pages = pages;
    this.unreadable = unreadable;
    this.cache = cache;
    this.changed = changed;
    this.files = files;
    this.locks = locks;
    this.databases = databases;
  }

  /**
   * A row with the version of its stripe from before it was read.
   *
   * @param key the physical key that was read; if its database got another id before the version
   *     was taken, this row is stale
   */
  record Loaded(Key key, StoredRow row, long stripeVersion) {}

  /**
   * The row if it is in memory; {@link StoredRow#ABSENT} if it does not exist; null if the disk
   * must be read, or the row is unreadable.
   */
  @Nullable StoredRow inMemory(Key physical, boolean needsElements) {
    int stripe = StripedLocks.stripeOf(physical);
    long version = locks.version(stripe);
    StoredRow row = changedOrCached(physical, needsElements);
    if (row != null) {
      hits.increment();
      return row;
    }
    MemorySearches searches = needsElements ? ofContents : ofVersions;
    if (!searches.isWorthwhile()) {
      return null;
    }
    Decoder found = new Decoder(physical, needsElements);
    RocksFiles.InMemory outcome = files.getEntryFromMemory(RowKey.encode(physical), found);
    searches.ended(outcome != RocksFiles.InMemory.UNKNOWN);
    return switch (outcome) {
      case FOUND -> {
        misses.increment();
        yield found.row.isUnreadable() ? null : keep(physical, found.row, stripe, version);
      }
      case ABSENT -> {
        misses.increment();
        yield StoredRow.ABSENT;
      }
      case UNKNOWN -> null;
    };
  }

  /**
   * The row, from the disk if need be; {@link StoredRow#UNREADABLE} when it cannot be read. Not for
   * event loops.
   */
  Loaded load(Key physical, boolean needsElements) {
    int stripe = StripedLocks.stripeOf(physical);
    long version = locks.version(stripe);
    StoredRow row = changedOrCached(physical, needsElements);
    if (row != null) {
      hits.increment();
      return new Loaded(physical, row, version);
    }
    diskReads.increment();
    StoredRow read = fromFiles(physical, needsElements);
    boolean isOne = !read.isAbsent() && !read.isUnreadable();
    return new Loaded(physical, isOne ? keep(physical, read, stripe, version) : read, version);
  }

  /** As {@link #load}, but without caching the row. */
  Loaded find(Key physical, boolean needsElements) {
    long version = locks.version(StripedLocks.stripeOf(physical));
    StoredRow row = changedOrCached(physical, needsElements);
    return new Loaded(physical, row != null ? row : fromFiles(physical, needsElements), version);
  }

  /** As {@link #find} with the contents, but the key does not count as used. */
  Loaded peek(Key physical) {
    long version = locks.version(StripedLocks.stripeOf(physical));
    StoredRow row = changedOrCached(physical, false);
    return new Loaded(
        physical, row != null && row.serves(true) ? row : readFiles(physical, true), version);
  }

  /**
   * What is still known of a row that may be unreadable: its version, its place in the expiry
   * index, and its tree, so that replacing it leaves no orphans.
   */
  StoredRow remains(Key physical, StoredRow row) {
    return row.isUnreadable() ? find(physical, false).row() : row;
  }

  /** The version of the table's row that a changed row replaces. */
  StoredRow versionInTable(Key physical) {
    StoredRow row = fromFiles(physical, false);
    unreadable.forget(physical); // readers get the changed row
    return row;
  }

  /** Rows as the table has them, read together: several times faster than one by one. */
  Map<Key, StoredRow> findInTable(List<Key> wanted) {
    List<Key> keys = new ArrayList<>(wanted);
    keys.sort(RowKey.ORDER);
    Map<Key, StoredRow> rows = new ConcurrentHashMap<>(2 * keys.size());
    int batches = (keys.size() + BATCH_KEYS - 1) / BATCH_KEYS;
    IntStream.range(0, batches)
        .parallel()
        .map(batch -> batch * BATCH_KEYS)
        .mapToObj(from -> keys.subList(from, Math.min(from + BATCH_KEYS, keys.size())))
        .forEach(batch -> findInTable(batch, rows));
    return rows;
  }

  private void findInTable(List<Key> keys, Map<Key, StoredRow> into) {
    List<byte @Nullable []> values = files.getEntries(keys.stream().map(RowKey::encode).toList());
    for (int i = 0; i < keys.size(); i++) {
      Key key = keys.get(i);
      byte[] value = values.get(i);

      // a row that the disk fails to return is missing here, too
      into.put(key, value == null ? fromFiles(key, true) : decode(key, value, true));
    }
  }

  private StoredRow fromFiles(Key physical, boolean needsElements) {
    misses.increment();
    return readFiles(physical, needsElements);
  }

  private StoredRow readFiles(Key physical, boolean needsElements) {
    byte[] value;
    try {
      value = files.get(files.entries(), RowKey.encode(physical));
    } catch (StoreException e) {
      if (e.kind() != StoreException.Kind.CORRUPT) {
        throw e;
      }
      unreadable.found(physical, null);
      return StoredRow.UNREADABLE;
    }
    return value == null ? StoredRow.ABSENT : decode(physical, value, needsElements);
  }

  private StoredRow decode(Key physical, byte[] value, boolean needsElements) {
    Decoder found = new Decoder(physical, needsElements);
    found.accept(value);
    if (found.row.isUnreadable()) {
      unreadable.found(physical, value);
    }
    return found.row;
  }

  /** Looking at the version alone, as TTL and EXISTS do, does not count as a use of the key. */
  private @Nullable StoredRow changedOrCached(Key physical, boolean needsElements) {
    StoredRow row = changed.get(physical, needsElements);
    if (row != null) {
      return row;
    }
    StoredRow cached = cache.get(physical, needsElements);
    return cached != null && cached.serves(needsElements) ? cached : null;
  }

  /**
   * Puts into the cache what was read, unless the row may have changed since, or its database was
   * dropped: its id will be given to another.
   */
  StoredRow keep(Key physical, StoredRow row, int stripe, long version) {
    if (locks.tryLock(stripe)) {
      try {
        if (locks.version(stripe) == version
            && databases.current().logical(physical.database()) >= 0) {
          cache.loaded(physical, row);
        }
      } finally {
        locks.unlock(stripe);
      }
    }
    return row;
  }

  /** Decodes a value as far as it is needed. */
  private final class Decoder implements Consumer<byte[]> {
    private final Key physical;
    private final boolean needsElements;
    private StoredRow row = StoredRow.ABSENT;

    Decoder(Key physical, boolean needsElements) {
      this.physical = physical;
      this.needsElements = needsElements;
    }

    @Override
    public void accept(byte[] value) {
      try {
        row = decoded(ByteBuffer.wrap(value));
      } catch (StoreException malformed) {
        row = StoredRow.UNREADABLE;
      }
    }

    private StoredRow decoded(ByteBuffer bytes) {
      return needsElements
          ? EntryCodec.decodeStored(bytes, collection -> pages.now(physical, collection))
          : EntryCodec.decodeVersion(bytes);
    }
  }

  /** How long ago a key was used, in milliseconds about to the second; -1 if unknown. */
  long idleMillis(Key physical) {
    long idle = changed.idleMillis(physical);
    return idle >= 0 ? idle : cache.idleMillis(physical);
  }

  /** The key was just written, so it is among the changed rows, or was until a moment ago. */
  void setIdleMillis(Key physical, long idleMillis) {
    changed.setIdleMillis(physical, idleMillis);
  }

  /** Reads answered from the changed rows or the cache, since start. */
  long hits() {
    return hits.sum();
  }

  /** The misses that RocksDB could not answer from its memory either. */
  long diskReads() {
    return diskReads.sum();
  }

  /** Reads that went to RocksDB, since start. */
  long misses() {
    return misses.sum();
  }
}
