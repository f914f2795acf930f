package dev.rondo.storage.rocksdb;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.store.StoreSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.Holder;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * The open RocksDB with its column families: {@code default} holds the entries, {@code expiry} the
 * expiry index, {@code meta} store-wide metadata, {@code hints} the writes that other nodes miss,
 * {@code pages} the trees of large collections. Turns RocksDB's exceptions into ours, and keeps
 * calls on a closed database from reaching native code.
 *
 * <p>Thread-safe. Reads continue while the disk refuses writes.
 */
final class RocksFiles implements AutoCloseable {
  private static final byte[] EXPIRY = "expiry".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] META = "meta".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] HINTS = "hints".getBytes(StandardCharsets.US_ASCII);

  private static final byte[] PAGES = "pages".getBytes(StandardCharsets.US_ASCII);

  /** What a read that may not touch the disk found. */
  enum InMemory {
    FOUND,
    ABSENT,
    UNKNOWN
  }

  private final RocksOptions options;
  private final RocksDB database;
  private final ColumnFamilyHandle entries;
  private final ColumnFamilyHandle expiry;
  private final ColumnFamilyHandle meta;
  private final ColumnFamilyHandle hints;
  private final ColumnFamilyHandle pages;
  private final ReadOptions fromAnywhere = new ReadOptions();
  private final ReadOptions notToBeReadAgain = new ReadOptions().setFillCache(false);

  /** What is written is in the log of the store, so RocksDB needs none. */
  private final WriteOptions withoutLog = new WriteOptions().setDisableWAL(true);

  /** A flush waits for the disk, but not for a compaction, for which the disk may have no room. */
  private final FlushOptions andWait =
      new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true);

  /** The last level is rewritten, too: it may consist of deleted rows. */
  private final CompactRangeOptions everything =
      new CompactRangeOptions()
          .setExclusiveManualCompaction(false)
          .setBottommostLevelCompaction(
              CompactRangeOptions.BottommostLevelCompaction.kForceOptimized)
          .setCanceled(false);

  private final ReentrantReadWriteLock openLock = new ReentrantReadWriteLock();
  private boolean open = true;

  private RocksFiles(RocksOptions options, RocksDB database, List<ColumnFamilyHandle> handles) {
    this.options = options;
    this.database = database;
    this.entries = handles.get(0);
    this.expiry = handles.get(1);
    this.meta = handles.get(2);
    this.hints = handles.get(3);
    this.pages = handles.get(4);
  }

  /**
   * Opens the database in a data directory, or makes it.
   *
   * @throws StoreException LOCKED when another process, or this one, has it open
   */
  static RocksFiles open(DataDirectory directory, StoreSettings settings) {
    NativeLibrary.load();
    RocksOptions options = new RocksOptions(settings);
    List<ColumnFamilyDescriptor> families =
        List.of(
            new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, options.entryFamily()),
            new ColumnFamilyDescriptor(EXPIRY, options.columnFamily()),
            new ColumnFamilyDescriptor(META, options.columnFamily()),
            new ColumnFamilyDescriptor(HINTS, options.logFamily()),
            new ColumnFamilyDescriptor(PAGES, options.pageFamily()));
    List<ColumnFamilyHandle> handles = new ArrayList<>();
    try {
      Files.createDirectories(directory.database());
      RocksDB database =
          RocksDB.open(options.database(), directory.database().toString(), families, handles);
      return new RocksFiles(options, database, handles);
    } catch (IOException e) {
      options.close();
      throw StoreException.io("cannot create " + directory.database(), e);
    } catch (RocksDBException e) {
      options.close();
      throw openFailure(directory.path(), e);
    }
  }

  private static StoreException openFailure(Path directory, RocksDBException e) {
    String message = String.valueOf(e.getMessage());
    if (message.startsWith("While lock file") || message.startsWith("lock hold by current")) {
      return StoreException.locked("the data directory " + directory + " is in use already", e);
    }
    if (e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption) {
      return StoreException.corrupt("the data in " + directory + " is damaged: " + message);
    }
    return StoreException.io("cannot open the data in " + directory + ": " + message, e);
  }

  ColumnFamilyHandle entries() {
    return entries;
  }

  ColumnFamilyHandle expiry() {
    return expiry;
  }

  ColumnFamilyHandle meta() {
    return meta;
  }

  ColumnFamilyHandle hints() {
    return hints;
  }

  ColumnFamilyHandle pages() {
    return pages;
  }

  /** The database as it is now, to read from until it is released. */
  Snapshot snapshot() {
    return call("snapshot", database::getSnapshot);
  }

  /** A snapshot is not needed any more. With the database closed it is gone already. */
  void release(Snapshot snapshot) {
    openLock.readLock().lock();
    try {
      if (open) {
        database.releaseSnapshot(snapshot);
      }
    } finally {
      openLock.readLock().unlock();
    }
  }

  /**
   * Reads a page of a tree; null when there is none.
   *
   * @param asOf the snapshot to read from; null for the database as it is now
   */
  byte @Nullable [] getPage(byte[] key, @Nullable ReadOptions asOf) {
    ReadOptions how = asOf == null ? fromAnywhere : asOf;
    return this.<byte @Nullable []>call("read", () -> database.get(pages, how, key));
  }

  /** A call into RocksDB. */
  private interface Call<T extends @Nullable Object> {
    T run() throws RocksDBException;
  }

  private <T extends @Nullable Object> T call(String what, Call<T> call) {
    openLock.readLock().lock();
    try {
      if (!open) {
        throw StoreException.closed();
      }
      return call.run();
    } catch (RocksDBException e) {
      if (e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption) {
        throw StoreException.corrupt(what + ": " + e.getMessage());
      }
      throw StoreException.io(what + ": " + e.getMessage(), e);
    } finally {
      openLock.readLock().unlock();
    }
  }

  /** Reads from wherever it is; null when there is none. */
  byte @Nullable [] get(ColumnFamilyHandle family, byte[] key) {
    return this.<byte @Nullable []>call("read", () -> database.get(family, fromAnywhere, key));
  }

  /**
   * Reads several entries, which is fastest in the order of their keys, and does not keep their
   * blocks in memory. What is missing is null, and so is what cannot be read.
   */
  List<byte @Nullable []> getEntries(List<byte[]> keys) {
    List<ColumnFamilyHandle> families = Collections.nCopies(keys.size(), entries);
    return call("read", () -> database.multiGetAsList(notToBeReadAgain, families, keys));
  }

  /** An entry's value if it is in memory; the found value is given to the receiver. */
  InMemory getEntryFromMemory(byte[] key, Consumer<byte[]> receiver) {
    return call(
        "read",
        () -> {
          Holder<byte[]> value = new Holder<>();
          if (!database.keyMayExist(entries, key, value)) {
            return InMemory.ABSENT;
          }
          byte[] found = value.getValue();
          if (found == null) {
            return InMemory.UNKNOWN;
          }
          receiver.accept(found);
          return InMemory.FOUND;
        });
  }

  /** Writes a batch into memory; it is on the disk after the next {@link #flush}. */
  void write(WriteBatch batch) {
    call(
        "write",
        () -> {
          database.write(withoutLog, batch);
          return true;
        });
  }

  /** As {@link #write}, of one row. */
  void put(ColumnFamilyHandle family, byte[] key, byte[] value) {
    call(
        "write",
        () -> {
          database.put(family, withoutLog, key, value);
          return true;
        });
  }

  /** As {@link #write}, for the deletion of one row. */
  void delete(ColumnFamilyHandle family, byte[] key) {
    call(
        "write",
        () -> {
          database.delete(family, withoutLog, key);
          return true;
        });
  }

  /** Flushes all writes to the disk, atomically. */
  void flush() {
    call(
        "flush",
        () -> {
          database.flush(andWait, List.of(entries, expiry, meta, hints, pages));
          return true;
        });
  }

  /** Rewrites all table files without their deleted rows; takes long. */
  void compact() {
    for (ColumnFamilyHandle family : List.of(entries, pages, expiry, hints, meta)) {
      call(
          "compaction",
          () -> {
            try {
              database.compactRange(family, null, null, everything);
            } catch (RocksDBException e) {
              if (!everything.canceled()) {
                throw e;
              }
            }
            return true;
          });
    }
  }

  /** Ends {@link #compact} early, now and in future. */
  void cancelCompaction() {
    call("compaction", () -> everything.setCanceled(true));
  }

  /** An iteration over the current rows. */
  interface Walk<T> {
    T over(RocksIterator rows);
  }

  /** Walks over a column family; the iterator is closed after. */
  <T> T walk(ColumnFamilyHandle family, Walk<T> walk) {
    return walk(family, fromAnywhere, walk);
  }

  /** Iterates without filling the block cache, for rows that will not be read again soon. */
  <T> T walkOnce(ColumnFamilyHandle family, Walk<T> walk) {
    return walk(family, notToBeReadAgain, walk);
  }

  /** Iterates over a column family with an upper bound. */
  <T> T walkUntil(ColumnFamilyHandle family, byte[] end, Walk<T> walk) {
    try (Slice bound = new Slice(end);
        ReadOptions how = new ReadOptions().setIterateUpperBound(bound)) {
      return walk(family, how, walk);
    }
  }

  private <T> T walk(ColumnFamilyHandle family, ReadOptions how, Walk<T> walk) {
    return call(
        "walk",
        () -> {
          try (RocksIterator rows = database.newIterator(family, how)) {
            T result = walk.over(rows);
            rows.status();
            return result;
          }
        });
  }

  /** A numeric property of RocksDB, summed over the column families; 0 when it is not known. */
  long property(String name) {
    return call("property", () -> database.getAggregatedLongProperty(name));
  }

  /** A numeric property of the entries' column family. */
  long entriesProperty(String name) {
    return call("property", () -> database.getLongProperty(entries, name));
  }

  /** The uncompressed size of a column family's keys and values on the disk. */
  long rawBytes(ColumnFamilyHandle family) {
    return call(
        "table properties",
        () ->
            database.getPropertiesOfAllTables(family).values().stream()
                .mapToLong(table -> table.getRawKeySize() + table.getRawValueSize())
                .sum());
  }

  long blockCacheBytes() {
    return call("block cache", () -> options.blockCache().getUsage());
  }

  /** Makes a copy of everything written, in a directory that must not exist. */
  void checkpoint(Path target) {
    call(
        "checkpoint",
        () -> {
          try (Checkpoint checkpoint = Checkpoint.create(database)) {
            checkpoint.createCheckpoint(target.toString());
          }
          return true;
        });
  }

  /** Closes the files; later calls fail with CLOSED. */
  @Override
  public void close() {
    openLock.writeLock().lock();
    try {
      if (!open) {
        return;
      }
      open = false;
      database.cancelAllBackgroundWork(true);
      fromAnywhere.close();
      notToBeReadAgain.close();
      withoutLog.close();
      andWait.close();
      everything.close();
      entries.close();
      expiry.close();
      meta.close();
      hints.close();
      pages.close();
      database.close();
      options.close();
    } finally {
      openLock.writeLock().unlock();
    }
  }
}
