package dev.rondo.storage.rocksdb;

import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.rocksdb.ChangedRows.Generation;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.store.ScanPage;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksIterator;

/**
 * Iterates over all rows in the order of slots and hashes: the changed rows, and those of the
 * table. A row that changes meanwhile is returned in its old or new state. Not thread-safe.
 */
final class MergedRows {
  private static final byte[] AFTER_ALL = {(byte) 0xFF};

  private final List<Generation> generations;
  private final @Nullable RowWalk table;
  private boolean tableHasRow;

  /** The remaining changed rows of the present slot. */
  private ChangedRowCursor changed = new ChangedRowCursor(List.of(), 0);

  private final int lastSlot;
  private int nextSlot;

  /** The present changed row; null when the present row is the table's. */
  private @Nullable ChangedRow current;

  private byte[] rowKey = {};

  /**
   * @param generations {@link ChangedRows#generations} from before the iterator was created: rows
   *     that were written to the table since then are in one of both
   */
  MergedRows(List<Generation> generations, RocksIterator rows, UnreadableRows unreadable) {
    this(generations, rows, unreadable, Slots.COUNT - 1);
  }

  /**
   * As the other constructor.
   *
   * @param lastSlot changed rows of later slots are not needed
   */
  MergedRows(
      List<Generation> generations, RocksIterator rows, UnreadableRows unreadable, int lastSlot) {
    this.generations = generations;
    this.lastSlot = lastSlot;
    boolean isReplaced = generations.stream().anyMatch(Generation::replacesTable);
    this.table = isReplaced ? null : new RowWalk(rows, unreadable);
  }

  /**
   * Moves to the first row at or after a position; false when there is none.
   *
   * @param from a row key, or the beginning of one
   */
  boolean seek(byte[] from) {
    tableHasRow = table != null && table.seek(from);
    nextSlot = from.length == 0 ? 0 : (int) (RowKey.position(from) >>> 32);
    takeSlot();
    changed.seek(from);
    return selectNext();
  }

  /** Moves to the next row; false when there is none. */
  boolean next() {
    if (current == null) {
      tableHasRow = table != null && table.next();
    } else {
      changed.next();
    }
    return selectNext();
  }

  private void takeSlot() {
    changed = new ChangedRowCursor(generations, nextSlot++);
  }

  /** Decides which of both rows comes first. */
  private boolean selectNext() {
    byte[] inTable = tableHasRow && table != null ? table.rowKey() : AFTER_ALL;
    int tableSlot = tableHasRow ? (int) (RowKey.position(inTable) >>> 32) : lastSlot;
    while (changed.isAtEnd() && nextSlot <= Math.min(tableSlot, lastSlot)) {
      takeSlot();
    }
    ChangedRow first = changed.row();
    byte[] firstKey = first == null ? AFTER_ALL : RowKey.encode(first.key());
    int order = Arrays.compareUnsigned(firstKey, inTable);
    if (first != null && order <= 0) {
      if (order == 0 && table != null) {
        tableHasRow = table.next();
      }
      current = first;
      rowKey = firstKey;
      return true;
    }
    current = null;
    rowKey = inTable;
    return tableHasRow;
  }

  /** The key of the row as the table has it. */
  byte[] rowKey() {
    return rowKey;
  }

  /** The position of the row: see {@link ScanPage#cursorAt}. */
  long position() {
    return RowKey.position(rowKey);
  }

  /** The physical key of the row; null when it is not a valid one. */
  @Nullable Key key() {
    return current != null ? current.key() : walk().key();
  }

  /** The version of the row, with or without its contents; absent for a removed one. */
  StoredRow version(Key physical) {
    return current != null ? current.row() : walk().version(physical);
  }

  private RowWalk walk() {
    if (table == null) {
      throw new IllegalStateException("there is no row here");
    }
    return table;
  }
}
