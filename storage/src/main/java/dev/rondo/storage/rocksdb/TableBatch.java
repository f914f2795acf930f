package dev.rondo.storage.rocksdb;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.tree.Page;
import dev.rondo.storage.tree.PageCodec;
import dev.rondo.storage.tree.PageTree;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Rows to write to the table, each with its pages and its place in the expiry index, so that
 * RocksDB gets all of it or nothing. Rows are encoded into reused direct buffers, which is
 * measurably faster than arrays. Not thread-safe.
 */
final class TableBatch implements AutoCloseable {
  private static final int KEY_BUFFER_BYTES = 4 << 10;
  private static final int VALUE_BUFFER_BYTES = 64 << 10;

  /** A larger batch is not reused. */
  private static final long MAX_KEPT_BYTES = 4 << 20;

  private static final byte[] NOTHING = new byte[0];

  /**
   * After every row key, because slots end at 0x3FFF, and after every index key, because times are
   * positive.
   */
  private static final byte[] AFTER_ALL = {(byte) 0xFF};

  private final RocksFiles files;
  private final TreePages pages;
  private final Runnable beforePage;
  private final ByteBuffer keyBuffer = ByteBuffer.allocateDirect(KEY_BUFFER_BYTES);
  private final ByteBuffer valueBuffer = ByteBuffer.allocateDirect(VALUE_BUFFER_BYTES);
  private final ByteBuffer noValue = ByteBuffer.allocateDirect(0);
  private WriteBatch into = new WriteBatch();

  TableBatch(RocksFiles files, TreePages pages, Runnable beforePage) {
    this.files = files;
    this.pages = pages;
    this.beforePage = beforePage;
  }

  /** Work that fails as RocksDB does. */
  private interface Adding {
    void run() throws RocksDBException;
  }

  private static void add(Adding adding) {
    try {
      adding.run();
    } catch (RocksDBException e) {
      throw StoreException.io("cannot build a batch: " + e.getMessage(), e);
    }
  }

  long sizeBytes() {
    return into.getDataSize();
  }

  /** Writes the batch to RocksDB and begins a new one; after an exception the batch is kept. */
  void write() {
    long size = sizeBytes();
    if (size > 0) {
      files.write(into);
    }
    if (size > MAX_KEPT_BYTES) {
      into.close();
      into = new WriteBatch();
    } else {
      into.clear();
    }
  }

  /** Removes all rows, pages and entries of the index. */
  private void removeEverything() {
    add(
        () -> {
          into.deleteRange(files.entries(), NOTHING, AFTER_ALL);
          into.deleteRange(files.expiry(), NOTHING, AFTER_ALL);
          into.deleteRange(files.pages(), NOTHING, AFTER_ALL);
          into.deleteRange(files.meta(), DraftMarks.FIRST, DraftMarks.END);
        });
  }

  void putCounts(RowCounts.Of counts) {
    add(() -> into.put(files.meta(), MetaRows.countKey(counts.id()), counts.encode()));
  }

  /** Replaces the table's row. */
  void put(ChangedRow changed) {
    StoredRow row = changed.row();
    add(
        () -> {
          putIndexRow(changed, row);
          if (changed.tableCollection() != 0
              || row.entry().elements().collection() != 0
              || !changed.drafts().isEmpty()) {
            putPages(List.of(changed));
          }
          if (!row.isAbsent()) {
            putRow(changed.key(), row);
          } else if (changed.isInTable()) {
            into.delete(files.entries(), RowKey.encode(changed.key()));
          }
        });
  }

  /**
   * Adds what precedes the single rows of a generation: the removal of everything, and the rows of
   * {@link TreeMove}s. A repeated attempt adds nothing, because pages are stored only once.
   */
  void begin(ChangedRows.Generation generation) {
    if (generation.isBegun()) {
      return;
    }
    if (generation.replacesTable()) {
      removeEverything();
    }
    List<ChangedRow> moved = generation.moved();
    if (!moved.isEmpty()) {
      add(() -> putPages(moved));
      moved.forEach(this::put);
      byte[] last = ByteBuffer.allocate(Long.BYTES).putLong(generation.lastMove()).array();
      add(() -> into.put(files.meta(), MetaRows.LAST_MOVE, last));
    }
    generation.begun();
  }

  private void putIndexRow(ChangedRow changed, StoredRow row) throws RocksDBException {
    Key key = changed.key();
    long before = changed.tableIndexMillis();
    if (before == row.indexedExpiryMillis()) {
      return;
    }
    if (before != StoredRow.NOT_INDEXED) {
      into.delete(files.expiry(), ExpiryIndex.encode(before, key));
    }
    if (row.isIndexed()) {
      if (ExpiryIndex.sizeOf(key) <= KEY_BUFFER_BYTES) {
        ExpiryIndex.encode(row.indexedExpiryMillis(), key, keyBuffer.clear());
        into.put(files.expiry(), keyBuffer.flip(), noValue.clear());
      } else {
        into.put(files.expiry(), ExpiryIndex.encode(row.indexedExpiryMillis(), key), NOTHING);
      }
    }
  }

  /** A tree that the table has; its elements are null if they were not read. */
  private record OldTree(Key key, @Nullable TreeElements elements) {}

  /** Stores the new pages of some rows, and deletes those that none of them uses any more. */
  private void putPages(List<ChangedRow> rows) throws RocksDBException {
    Map<Long, OldTree> old = new HashMap<>();
    for (ChangedRow changed : rows) {
      if (changed.beginsToReplacePages()) {
        if (changed.tableCollection() != 0) {
          old.put(changed.tableCollection(), new OldTree(changed.key(), changed.tableTree()));
        }
        for (TreeElements draft : changed.drafts()) {
          into.delete(files.meta(), DraftMarks.key(changed.key(), draft.collection()));
          old.put(draft.collection(), new OldTree(changed.key(), draft));
        }
      }
    }
    for (ChangedRow changed : rows) {
      if (changed.row().entry().elements() instanceof TreeElements tree) {
        OldTree before = old.remove(tree.collection());
        putTree(changed.key(), before == null ? null : before.elements(), tree);
      }
    }
    for (Map.Entry<Long, OldTree> unused : old.entrySet()) {
      dropTree(unused.getValue().key(), unused.getKey());
    }
  }

  /** Replaces the pages of a stored tree, if there is one, by those of another. */
  void putTree(Key key, @Nullable TreeElements stored, TreeElements tree) {
    tree.store(stored, new Pages(key, tree.collection()));
  }

  private final class Pages implements PageTree.PageStore {
    private final Key key;
    private final long collection;

    Pages(Key key, long collection) {
      this.key = key;
      this.collection = collection;
    }

    @Override
    public long store(Page page) {
      beforePage.run();
      byte[] encoded = PageCodec.encode(page);
      long id = pages.add(page, encoded);
      add(() -> into.put(files.pages(), TreePages.key(key, collection, id), encoded));
      return id;
    }

    @Override
    public void free(long id) {
      pages.free(id);
      add(() -> into.delete(files.pages(), TreePages.key(key, collection, id)));
    }
  }

  private void dropTree(Key key, long collection) throws RocksDBException {
    byte[] end = TreePages.prefix(key, collection + 1);
    into.deleteRange(files.pages(), TreePages.prefix(key, collection), end);
  }

  private void putRow(Key key, StoredRow row) throws RocksDBException {
    int size = EntryCodec.sizeOfStored(row);
    if (ExpiryIndex.sizeOf(key) <= KEY_BUFFER_BYTES && size <= VALUE_BUFFER_BYTES) {
      RowKey.encode(key, keyBuffer.clear());
      EntryCodec.encodeStored(row, valueBuffer.clear());
      into.put(files.entries(), keyBuffer.flip(), valueBuffer.flip());
    } else {
      into.put(files.entries(), RowKey.encode(key), EntryCodec.encodeStored(row));
    }
  }

  /** Deletes a row of a dropped database, with its pages and its place in the expiry index. */
  void deleteDropped(Key key, long indexMillis, long collection) {
    add(
        () -> {
          into.delete(files.entries(), RowKey.encode(key));
          if (collection != 0) {
            dropTree(key, collection);
          }
          if (indexMillis != StoredRow.NOT_INDEXED) {
            into.delete(files.expiry(), ExpiryIndex.encode(indexMillis, key));
          }
        });
  }

  @Override
  public void close() {
    into.close();
  }
}
