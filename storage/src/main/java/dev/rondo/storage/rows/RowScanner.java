package dev.rondo.storage.rows;

import dev.rondo.storage.key.Slots;
import dev.rondo.storage.memory.RowMemory;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.table.Family;
import dev.rondo.storage.table.Table;
import dev.rondo.storage.table.UnreadableRows;
import java.util.function.Function;

/** Opens views of all rows: the changed ones, and those of the table. Thread-safe. */
public final class RowScanner {
  private final RowMemory memory;
  private final Table table;
  private final UnreadableRows unreadable;

  public RowScanner(RowMemory memory, Table table, UnreadableRows unreadable) {
    this.memory = memory;
    this.table = table;
    this.unreadable = unreadable;
  }

  /**
   * Runs a short scan, which must not take the locks of keys.
   *
   * @param lastSlot rows of later slots are not needed
   * @param isOnce whether the rows will not be read again soon, so that they are not cached
   */
  <T> T scan(int lastSlot, boolean isOnce, Function<MergedRows, T> work) {
    return memory
        .generations()
        .scan(changed -> {
          Function<Table.Cursor, T> merged =
              rows -> work.apply(new MergedRows(changed, rows, unreadable, lastSlot));
          if (isOnce) {
            return table.walkOnce(Family.ROWS, merged);
          }
          byte[] end = RowKey.firstAt(ScanChunk.cursorAt(lastSlot + 1, 0));
          return lastSlot == Slots.COUNT - 1
              ? table.walk(Family.ROWS, merged)
              : table.walkUntil(Family.ROWS, end, merged);
        });
  }
}
