package dev.rondo.storage.rocksdb;

import dev.rondo.storage.store.RowKey;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changed rows of one slot in the order of the table; of a row in both generations, the later
 * one. Not thread-safe.
 */
final class ChangedRowCursor {

  private final List<ChangedRow> later;
  private final List<ChangedRow> earlier;
  private int nextLater;
  private int nextEarlier;

  /**
   * @param generations at most two, the latest first
   */
  ChangedRowCursor(List<ChangedRows.Generation> generations, int slot) {
    this.later = generations.isEmpty() ? List.of() : generations.get(0).ordered(slot);
    this.earlier = generations.size() < 2 ? List.of() : generations.get(1).ordered(slot);
  }

  /** Skips the rows before a row key, or before the beginning of one. */
  void seek(byte[] from) {
    nextLater = firstFrom(later, from);
    nextEarlier = firstFrom(earlier, from);
  }

  private static int firstFrom(List<ChangedRow> rows, byte[] from) {
    int low = 0;
    int high = rows.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (Arrays.compareUnsigned(RowKey.encode(rows.get(middle).key()), from) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  boolean isAtEnd() {
    return nextLater == later.size() && nextEarlier == earlier.size();
  }

  /** The present row; null at the end. */
  @Nullable ChangedRow row() {
    if (isAtEnd()) {
      return null;
    }
    return order() <= 0 ? later.get(nextLater) : earlier.get(nextEarlier);
  }

  void next() {
    int order = order();
    nextLater += order <= 0 ? 1 : 0;
    nextEarlier += order >= 0 ? 1 : 0;
  }

  /** Compares the next row of the later generation with that of the earlier one. */
  private int order() {
    if (nextEarlier == earlier.size()) {
      return -1;
    }
    return nextLater == later.size()
        ? 1
        : RowKey.ORDER_IN_SLOT.compare(later.get(nextLater).key(), earlier.get(nextEarlier).key());
  }
}
