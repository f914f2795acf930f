package dev.rondo.storage.engine;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bodies.BodyDirectory;
import dev.rondo.storage.bodies.BodyLog;
import dev.rondo.storage.change.DatabaseMap;
import dev.rondo.storage.change.PhysicalDatabases;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.log.DiskReserve;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.table.Family;
import dev.rondo.storage.table.MetaRows;
import dev.rondo.storage.table.PageKeys;
import dev.rondo.storage.table.QuarantineFile;
import dev.rondo.storage.table.RocksTable;
import dev.rondo.storage.table.RowWalk;
import dev.rondo.storage.table.Table;
import dev.rondo.storage.table.TableRows;
import dev.rondo.storage.table.UnreadableRows;
import dev.rondo.storage.tree.Page;
import dev.rondo.storage.tree.PageCodec;
import dev.rondo.storage.tree.PageSource;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * Reads all rows of a checkpoint in the order of slots and hashes, without changing it. Rows of
 * dropped databases and of the hidden one are skipped.
 *
 * <p>Not thread-safe. The entries can be used until the reader is closed.
 */
public final class CheckpointReader implements AutoCloseable {
  private static final long CACHE_BYTES = 32L << 20;

  /** How many pages of a tree are kept decoded: more than two paths from the root to a leaf. */
  private static final int PAGES_KEPT = 32;

  private final Table table;
  private final BodyLog bodies;
  private final DatabaseMap databases;
  private final UnreadableRows unreadable;
  private final TableRows contents;
  private final Table.Cursor cursor;
  private final RowWalk rows;
  private boolean started;
  private @Nullable Key key;
  private @Nullable Entry entry;

  private CheckpointReader(Table table, Path data, Path logDirectory) {
    var _ = MetaRows.readFormat(table); // refuses a newer one
    this.bodies =
        new BodyLog(new BodyDirectory(data), new DiskReserve(data, 0), StoreLimits.BODY_FILE_BYTES);
    this.table = table;
    byte[] stored = table.get(Family.META, MetaRows.DATABASES);
    this.databases =
        stored == null
            ? DatabaseMap.initial(StoreSettings.MAX_DATABASES)
            : DatabaseMap.decode(stored);
    this.unreadable =
        new UnreadableRows(
            new PhysicalDatabases(databases),
            new QuarantineFile(logDirectory, InstantSource.system())::keep);
    this.contents = new TableRows(table, bodies, Pages::new, unreadable);
    this.cursor = table.cursor(Family.ROWS, null, true);
    this.rows = new RowWalk(cursor, unreadable);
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

    Path data = StoppedStore.withoutLog(directory, logDirectory);
    Table table = RocksTable.openToRead(data.resolve("db"), CACHE_BYTES, logDirectory);
    try {
      return new CheckpointReader(table, data, logDirectory);
    } catch (StoreException e) {
      table.close();
      throw e;
    }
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
      Key physical = database < 0 || database == Key.HIDDEN_DATABASE ? null : rows.key();
      Entry read = physical == null ? null : read(physical, rows.value());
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

  /**
   * Looks up a row, also one of the hidden database, without moving.
   *
   * @return null if it is missing or unreadable
   */
  public @Nullable Entry find(Key logical) {
    for (int id = 0; id < DatabaseMap.IDS; id++) {
      if (databases.logical(id) == logical.database()) {
        Key physical = logical.inDatabase(id);
        byte[] value = table.get(Family.ROWS, RowKey.encode(physical));
        return value == null ? null : read(physical, value);
      }
    }
    return null;
  }

  private @Nullable Entry read(Key physical, byte[] value) {
    StoredRow row = contents.decode(physical, value, true);
    if (row.body() != null) {
      TableRows.Whole whole = contents.withBody(physical, row);
      row = whole == null ? StoredRow.UNREADABLE : whole.row();
    }
    try {
      row.entry().readAllPages(); // another node may have a copy without damage
    } catch (StoreException malformed) {
      row = StoredRow.UNREADABLE;
    }
    if (row.isUnreadable()) {
      unreadable.found(physical, value);
      return null;
    }
    return row.entry();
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
    cursor.close();
    bodies.close();
    table.close();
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
      byte[] bytes = table.get(Family.PAGES, PageKeys.key(physical, collection, id));
      if (bytes == null) {
        throw StoreException.corrupt("page " + id + " of a collection is missing");
      }
      return bytes;
    }
  }
}
