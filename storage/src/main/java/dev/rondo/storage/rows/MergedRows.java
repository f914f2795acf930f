package dev.rondo.storage.rows;

import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.memory.ChangedRows;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.table.RowWalk;
import dev.rondo.storage.table.Table;
import dev.rondo.storage.table.UnreadableRows;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over all rows in the order of slots and hashes: the changed rows, and those of the
 * table. A row that changes meanwhile is returned in its old or new state. Not thread-safe.
 */
final class MergedRows {
  private static final byte[] AFTER_ALL = {(byte) 0xFF};

  private final ChangedRows changed;
  private final @Nullable RowWalk table;
  private final int lastSlot;
  private boolean isPositioned;
  private boolean tableHasRow;

  /** The present changed row; null when the present row is the table's. */
  private ChangedRows.@Nullable Row current;

  private byte[] rowKey = {};

  /**
   * @param lastSlot changed rows of later slots are not needed
   */
  MergedRows(ChangedRows changed, Table.Cursor rows, UnreadableRows unreadable, int lastSlot) {
    this.changed = changed;
    this.table = changed.replaceTable() ? null : new RowWalk(rows, unreadable);
    this.lastSlot = lastSlot;
  }

  /**
   * Moves to the first row at or after a position; false when there is none.
   *
   * @param from a row key, or the beginning of one
   */
  boolean seek(byte[] from) {
    isPositioned = true;
    tableHasRow = table != null && table.seek(from);
    changed.seek(from, lastSlot);
    return selectNext();
  }

  /**
   * Seeks to a position after all rows that were passed, and moves the cursors only if it has to.
   */
  boolean skipTo(byte[] from) {
    if (!isPositioned) {
      return seek(from);
    }
    if (Arrays.compareUnsigned(rowKey, from) >= 0) {
      return current != null || tableHasRow;
    }
    if (tableHasRow && Arrays.compareUnsigned(walk().rowKey(), from) < 0) {
      tableHasRow = walk().seek(from);
    }
    changed.seek(from, lastSlot);
    return selectNext();
  }

  /** Moves to the next row; false when there is none. */
  boolean next() {
    if (current == null) {
      tableHasRow = table != null && table.next();
    } else {
      changed.advance();
    }
    return selectNext();
  }

  /** Selects the earlier of the next changed row and the table's next row. */
  private boolean selectNext() {
    byte[] inTable = tableHasRow && table != null ? table.rowKey() : AFTER_ALL;
    ChangedRows.Row first = changed.peek();
    int order = first == null ? 1 : Arrays.compareUnsigned(first.rowKey(), inTable);
    if (first != null && order <= 0) {
      if (order == 0 && table != null) {
        tableHasRow = table.next();
      }
      current = first;
      rowKey = first.rowKey();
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

  /** The position of the row: see {@link ScanChunk#cursorAt}. */
  long position() {
    return RowKey.position(rowKey);
  }

  /** The physical key of the row; null when it is not a valid one. */
  @Nullable Key key() {
    return current != null ? RowKey.decode(ByteCursor.wrap(rowKey)) : walk().key();
  }

  /** The version of the row, with or without its contents; absent for a removed one. */
  StoredRow version(Key physical) {
    return current != null ? current.version() : walk().version(physical);
  }

  private RowWalk walk() {
    if (table == null) {
      throw new IllegalStateException("there is no row here");
    }
    return table;
  }
}
