package dev.rondo.storage.rocksdb;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.tree.Page;
import dev.rondo.storage.tree.PageCodec;
import dev.rondo.storage.tree.PageSource;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Reads all rows of a checkpoint in the order of slots and hashes, without changing it. Rows of
 * dropped databases are skipped.
 *
 * <p>Not thread-safe. The entries can be used until the reader is closed.
 */
public final class CheckpointReader implements AutoCloseable {
  private static final long CACHE_BYTES = 32L << 20;
  private static final long READ_AHEAD_BYTES = 2L << 20;
  private static final int MAX_OPEN_FILES = 256;

  /** How many pages of a tree are kept decoded: more than two paths from the root to a leaf. */
  private static final int PAGES_KEPT = 32;

  private final List<AutoCloseable> natives;
  private final RocksDB database;
  private final ColumnFamilyHandle pages;
  private final DatabaseMap databases;
  private final UnreadableRows unreadable;
  private final RowWalk rows;
  private boolean started;
  private @Nullable Key key;
  private @Nullable Entry entry;

  private CheckpointReader(
      RocksDB database,
      List<ColumnFamilyHandle> handles,
      List<AutoCloseable> natives,
      Path logDirectory)
      throws RocksDBException {
    this.natives = natives;
    this.database = database;
    this.pages = handles.get(1);
    byte[] stored = database.get(handles.get(2), MetaRows.DATABASES);
    this.databases =
        stored == null
            ? DatabaseMap.initial(StoreSettings.MAX_DATABASES)
            : DatabaseMap.decode(stored);
    ReadOptions once = new ReadOptions().setFillCache(false).setReadaheadSize(READ_AHEAD_BYTES);
    natives.add(once);
    RocksIterator iterator = database.newIterator(handles.get(0), once);
    natives.add(iterator);
    this.unreadable =
        new UnreadableRows(
            new PhysicalDatabases(databases),
            new QuarantineFile(logDirectory, InstantSource.system()));
    this.rows = new RowWalk(iterator, unreadable);
  }

  /**
   * Opens a checkpoint, or the data of a stopped node.
   *
   * @param directory a copy by {@link dev.rondo.storage.store.Store#checkpoint}, or a data
   *     directory; not changed
   * @param logDirectory an existing directory for RocksDB's own log, for unreadable rows, and for a
   *     copy of a data directory's latest changes
   * @throws StoreException when it cannot be read or is damaged
   */
  public static CheckpointReader open(Path directory, Path logDirectory) {
    NativeLibrary.load();
    Path data = StoppedStore.withoutLog(directory, logDirectory);
    List<AutoCloseable> natives = new ArrayList<>();
    LRUCache cache = new LRUCache(CACHE_BYTES);
    natives.add(cache);
    ColumnFamilyOptions family =
        new ColumnFamilyOptions()
            .setTableFormatConfig(
                new BlockBasedTableConfig()
                    .setBlockCache(cache)
                    .setCacheIndexAndFilterBlocks(true));
    natives.add(family);
    DBOptions how =
        new DBOptions()
            .setDbLogDir(logDirectory.toString())
            .setInfoLogLevel(InfoLogLevel.ERROR_LEVEL)
            .setMaxOpenFiles(MAX_OPEN_FILES);
    natives.add(how);
    List<ColumnFamilyDescriptor> families =
        List.of(
            new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, family),
            new ColumnFamilyDescriptor(name("pages"), family),
            new ColumnFamilyDescriptor(name("meta"), family));
    try {
      List<ColumnFamilyHandle> handles = new ArrayList<>();
      RocksDB database =
          RocksDB.openReadOnly(how, data.resolve("db").toString(), families, handles);
      natives.add(database);
      natives.addAll(handles);
      return new CheckpointReader(database, handles, natives, logDirectory);
    } catch (RocksDBException e) {
      closeAll(natives);
      throw StoreException.io("cannot open the data in " + directory + ": " + e.getMessage(), e);
    }
  }

  private static byte[] name(String family) {
    return family.getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Moves to the next readable row; {@link #unreadable} counts the others.
   *
   * @return false at the end
   * @throws StoreException when the disk fails
   */
  public boolean next() {
    key = null;
    entry = null;
    while (step()) {
      int database = databases.logical(RowKey.database(rows.rowKey()));
      Key physical = database < 0 ? null : rows.key();
      Entry read = physical == null ? null : read(physical);
      if (physical != null && read != null) {
        key = physical.inDatabase(database);
        entry = read;
        return true;
      }
    }
    return false;
  }

  private boolean step() {
    boolean more = started ? rows.next() : rows.seek(new byte[0]);
    started = true;
    return more;
  }

  private @Nullable Entry read(Key physical) {
    byte[] value = rows.value();
    try {
      Entry stored =
          EntryCodec.decodeStored(
                  ByteBuffer.wrap(value), collection -> new Pages(physical, collection))
              .entry();
      stored.readAllPages(); // another node may have a copy without damage
      return stored;
    } catch (StoreException malformed) {
      unreadable.found(physical, value);
      return null;
    }
  }

  /** The number of unreadable rows so far; in a damaged file there may be more. */
  public int unreadable() {
    return unreadable.keys().size();
  }

  /** The key of the row, with the number of its logical database. */
  public Key key() {
    return requirePresent(key);
  }

  /** The entry of the row, also an expired one or a tombstone. */
  public Entry entry() {
    return requirePresent(entry);
  }

  private static <T> T requirePresent(@Nullable T value) {
    if (value == null) {
      throw new NoSuchElementException("there is no row here");
    }
    return value;
  }

  /**
   * The event up to which a logical database was flushed, see {@link
   * dev.rondo.storage.store.Store}.
   */
  public long flushedUpTo(int logical) {
    return logical < databases.databases() ? databases.flushedUpTo(logical) : 0;
  }

  @Override
  public void close() {
    closeAll(natives);
  }

  /** Frees native objects, those that refer to others first. */
  private static void closeAll(List<AutoCloseable> natives) {
    for (int i = natives.size() - 1; i >= 0; i--) {
      try {
        natives.get(i).close();
      } catch (Exception e) {
        throw new IllegalStateException("closing a native object does not fail", e);
      }
    }
  }

  /** The pages of one tree, of which the last few are kept. */
  private final class Pages implements PageSource {
    private final Key physical;
    private final long collection;
    private final Map<Long, Page> recent =
        new LinkedHashMap<>(PAGES_KEPT, 0.75f, true) {
          private static final long serialVersionUID = 1L;

          @Override
          protected boolean removeEldestEntry(Map.Entry<Long, Page> eldest) {
            return size() > PAGES_KEPT;
          }
        };

    Pages(Key physical, long collection) {
      this.physical = physical;
      this.collection = collection;
    }

    @Override
    public Page load(long id) {
      Page known = recent.get(id);
      if (known != null) {
        return known;
      }
      Page page = PageCodec.decode(bytes(id));
      recent.put(id, page);
      return page;
    }

    private byte[] bytes(long id) {
      try {
        byte[] bytes = database.get(pages, TreePages.key(physical, collection, id));
        if (bytes == null) {
          throw StoreException.corrupt("page " + id + " of a collection is missing");
        }
        return bytes;
      } catch (RocksDBException e) {
        throw StoreException.corrupt("a page cannot be read: " + e.getMessage());
      }
    }
  }
}
