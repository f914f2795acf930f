package dev.rondo.storage.memory;

import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.store.ScanChunk;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the rows that are newer than the table's, in its order. A row that changes
 * meanwhile is returned in its old or new state. Not thread-safe.
 */
public final class ChangedRows {
  /**
   * A changed row.
   *
   * @param version with or without the contents; absent for a removed row
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Row(byte[] rowKey, StoredRow version) {}

  private static final Comparator<Row> ORDER =
      Comparator.comparing(Row::rowKey, Arrays::compareUnsigned);

  private final List<Generation> generations;
  private final RowTable rows;

  private int range;
  private int lastRange;
  private long[] entries = {};
  private int nextEntry;

  /** The remaining rows of the present group of entries, the last one first. */
  private final List<Row> group = new ArrayList<>();

  /**
   * @param generations the generations that share one row table, the latest first
   */
  ChangedRows(List<Generation> generations) {
    this.generations = generations;
    this.rows = generations.getFirst().rows;
  }

  /** Whether the table's rows were all removed. */
  public boolean replaceTable() {
    return generations.stream().anyMatch(Generation::replacesTable);
  }

  /**
   * Moves to the first row at or after a position.
   *
   * @param from a row key, or the beginning of one
   * @param lastSlot rows of later slots are not needed
   */
  public void seek(byte[] from, int lastSlot) {
    long position = from.length == 0 ? 0 : RowKey.position(from);
    group.clear();
    lastRange = ChangedHashes.rangeOf(ScanChunk.cursorAt(lastSlot, 0));
    if (range != ChangedHashes.rangeOf(position) || entries.length == 0) {
      enter(ChangedHashes.rangeOf(position));
    }
    long first = ChangedHashes.groupAt(position) << RowTable.ROW_HASH_BITS;
    int found = Arrays.binarySearch(entries, first);
    nextEntry = found < 0 ? -found - 1 : found;
    for (Row row = peek();
        row != null && Arrays.compareUnsigned(row.rowKey(), from) < 0;
        row = peek()) {
      advance();
    }
  }

  private void enter(int nextRange) {
    range = nextRange;
    entries = new long[0];
    nextEntry = 0;
    for (int i = 0; i < generations.size() && range <= lastRange; i++) {
      entries = ChangedHashes.merge(entries, generations.get(i).rowHashes.sorted(range));
    }
  }

  /** The present row; null at the end. */
  public @Nullable Row peek() {
    while (group.isEmpty() && range <= lastRange) {
      if (nextEntry < entries.length) {
        readGroup();
      } else {
        enter(range + 1);
      }
    }
    return group.isEmpty() ? null : group.getLast();
  }

  /** Moves past the row that {@link #peek} returned. */
  public void advance() {
    group.removeLast();
  }

  private void readGroup() {
    long wanted = ChangedHashes.groupOf(entries[nextEntry]);
    for (long previous = -1;
        nextEntry < entries.length && ChangedHashes.groupOf(entries[nextEntry]) == wanted;
        previous = entries[nextEntry++]) {
      if (entries[nextEntry] != previous) {
        rows.visit(ChangedHashes.rowHashOf(entries[nextEntry]), (head, _, _) -> add(head, wanted));
      }
    }
    group.sort(ORDER.reversed());
  }

  private boolean add(Head head, long wanted) {
    byte[] rowKey = head.copyRowKey();
    long position = RowKey.position(rowKey);
    if (!head.is(Head.SUPERSEDED)
        && ChangedHashes.rangeOf(position) == range
        && ChangedHashes.groupAt(position) == wanted) {
      group.add(new Row(rowKey, head.row()));
    }
    return true;
  }
}
