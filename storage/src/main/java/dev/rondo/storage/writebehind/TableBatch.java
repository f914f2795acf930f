package dev.rondo.storage.writebehind;

import dev.rondo.storage.counts.RowCounts;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.BodyCodec;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.entry.StoredRowCodec;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.memory.ChangedRow;
import dev.rondo.storage.memory.EndedGeneration;
import dev.rondo.storage.memory.ReplacedRow;
import dev.rondo.storage.memory.ReplacedTrees;
import dev.rondo.storage.pages.TreePages;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.table.DraftMarkers;
import dev.rondo.storage.table.Family;
import dev.rondo.storage.table.MetaRows;
import dev.rondo.storage.table.PageKeys;
import dev.rondo.storage.table.Table;
import dev.rondo.storage.table.TableBodies;
import dev.rondo.storage.table.TableRows;
import dev.rondo.storage.table.UnreadableRows;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Rows to write to the table, each with its body, its pages and its place in the expiry index, so
 * that the table gets all of it or nothing. Not thread-safe.
 */
public final class TableBatch implements AutoCloseable {
  private static final byte[] NOTHING = new byte[0];

  /**
   * After every row key, because slots end at 0x3FFF, and after every index key, because times are
   * positive.
   */
  private static final byte[] AFTER_ALL = {(byte) 0xFF};

  private final Table table;
  private final TableRows rows;
  private final TableBodies bodies;
  private final TreePages pages;
  private final UnreadableRows unreadable;
  private final LongConsumer indexed;
  private final Table.Batch into;
  private final IndexChanges index = new IndexChanges();

  /** The earliest time that the batch adds to the expiry index. */
  private long earliestMillis = StoredRow.NOT_INDEXED;

  private @Nullable EndedGeneration begun;

  /**
   * Creates an empty batch.
   *
   * @param indexed receives the earliest time that a batch has added to the expiry index
   */
  public TableBatch(
      Table table,
      TableRows rows,
      TreePages pages,
      UnreadableRows unreadable,
      LongConsumer indexed) {
    this.table = table;
    this.rows = rows;
    this.bodies = new TableBodies(table);
    this.pages = pages;
    this.unreadable = unreadable;
    this.indexed = indexed;
    this.into = table.newBatch();
  }

  /** Without the expiry index, which adds at most two keys for each row. */
  long sizeBytes() {
    return into.sizeBytes();
  }

  /** Writes the batch to the table and begins a new one; after an exception the batch is kept. */
  void write() {
    index.drainTo(into);
    into.write();
    indexed.accept(earliestMillis);
    earliestMillis = StoredRow.NOT_INDEXED;
  }

  void putCounts(RowCounts.Of counts) {
    into.put(Family.META, MetaRows.countKey(counts.id()), counts.encode());
  }

  /**
   * Adds what precedes the single rows of a generation: the removal of everything, and the rows of
   * {@link TreeMove}s. A repeated attempt adds nothing, because pages are stored only once.
   */
  void begin(EndedGeneration ended) {
    if (ended == begun) {
      return;
    }
    if (ended.generation().replacesTable()) {
      table.write(TableBatch::removeEverything);
    }
    List<ChangedRow> moved = ended.moved();
    if (!moved.isEmpty()) {
      moved.forEach(this::findInTable);
      putPages(moved);
      moved.forEach(this::put);
      long last = ended.generation().lastMove();
      into.put(
          Family.META, MetaRows.LAST_MOVE, ByteBuffer.allocate(Long.BYTES).putLong(last).array());
    }
    begun = ended;
  }

  /** The generation is in the table. */
  void end() {
    begun = null;
  }

  private static void removeEverything(Table.Batch batch) {
    for (Family family : List.of(Family.ROWS, Family.BODIES, Family.EXPIRY, Family.PAGES)) {
      batch.deleteRange(family, NOTHING, AFTER_ALL);
    }
    DraftMarkers.deleteAll(batch);
  }

  /** Replaces the table's row. Whatever can fail comes before the batch has a part of the row. */
  void put(ChangedRow row) {
    findInTable(row);
    if (row.hasNewContents() || (row.replaced().hasBody() && row.hasLoggedBody())) {
      putBody(row);
    }
    if (row.trees() != null) {
      putPages(List.of(row));
    }
    if (row.changesIndex()) {
      putIndexRow(row.rowKey(), row.replaced().indexMillis(), row.row().indexedExpiryMillis());
    }
    if (row.elements() instanceof TreeElements) {
      into.put(Family.ROWS, row.rowKey(), StoredRowCodec.encode(row.row()));
    } else if (!row.isRemoved()) {
      into.put(Family.ROWS, row.rowKey(), row.value());
    } else if (row.replaced().exists()) {
      into.delete(Family.ROWS, row.rowKey());
    }
  }

  private void findInTable(ChangedRow row) {
    if (row.replaced().isUnknown()) {
      row.replaces(rows.row(row.key(), false));
      if (row.hasNewContents() || row.hasLoggedBody()) {
        unreadable.forget(row.key()); // readers get the changed row
      }
    }
  }

  private void putBody(ChangedRow row) {
    long oldParts = row.replaced().hasParts() ? bodies.partsOf(row.key()) : 0;
    Body held = row.elements() == null ? null : row.row().body();
    if (held != null) {
      byte[] body = BodyCodec.encode(held.id(), row.row().entry());
      if (held.isLarge()) {
        bodies.putLarge(row.key(), body, pages.newCollection(), into);
      } else {
        into.put(Family.BODIES, row.rowKey(), body);
      }
    } else if (row.replaced().hasBody()) {
      into.delete(Family.BODIES, row.rowKey());
    }
    if (oldParts != 0) {
      PageKeys.deleteAll(row.key(), oldParts, into);
    }
  }

  private void putIndexRow(byte[] rowKey, long beforeMillis, long afterMillis) {
    if (beforeMillis == afterMillis) {
      return;
    }
    index.move(rowKey, beforeMillis, afterMillis);
    if (afterMillis != StoredRow.NOT_INDEXED) {
      earliestMillis = Math.min(earliestMillis, afterMillis);
    }
  }

  /** A tree that the table has; its elements are null if they were not read. */
  private record OldTree(Key key, @Nullable TreeElements elements) {}

  /** Stores the new pages of some rows, and deletes those that none of them uses any more. */
  private void putPages(List<ChangedRow> changed) {
    Map<Long, OldTree> old = new HashMap<>();
    for (ChangedRow row : changed) {
      ReplacedTrees trees = row.trees();
      if (trees != null && trees.beginReplacing()) {
        if (trees.collection() != 0) {
          old.put(trees.collection(), new OldTree(row.key(), trees.tree()));
        }
        for (TreeElements draft : trees.drafts()) {
          into.delete(Family.META, DraftMarkers.key(row.key(), draft.collection()));
          old.put(draft.collection(), new OldTree(row.key(), draft));
        }
      }
    }
    for (ChangedRow row : changed) {
      if (row.elements() instanceof TreeElements tree) {
        OldTree before = old.remove(tree.collection());
        pages.store(row.key(), before == null ? null : before.elements(), tree, into, () -> {});
      }
    }
    old.forEach((collection, unused) -> PageKeys.deleteAll(unused.key(), collection, into));
  }

  /** Deletes a row of a dropped database, with all that belongs to it. */
  void deleteDropped(Key key, StoredRow version) {
    ReplacedRow row = ReplacedRow.of(version);
    long collection =
        row.hasParts() ? bodies.partsOf(key) : version.entry().elements().collection();
    byte[] rowKey = RowKey.encode(key);
    into.delete(Family.ROWS, rowKey);
    if (row.hasBody()) {
      into.delete(Family.BODIES, rowKey);
    }
    if (collection != 0) {
      PageKeys.deleteAll(key, collection, into);
    }
    putIndexRow(rowKey, row.indexMillis(), StoredRow.NOT_INDEXED);
  }

  @Override
  public void close() {
    into.close();
  }
}
