package dev.rondo.storage.memory;

import dev.rondo.storage.store.Store;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * A generation on its way to the table: hands out each of its rows once, as it was when the
 * generation ended. After a failure the writer continues where it was. For one thread at a time.
 */
public final class EndedGeneration {
  private final Generation generation;
  private final RowTable rows;

  private @Nullable List<ChangedRow> moved;
  private int nextRange;
  private long[] entries = {};
  private int nextEntry;

  /** Copies that were not {@linkplain #advance passed} yet. */
  private final Queue<ChangedRow> taken = new ArrayDeque<>();

  private final List<ChangedRow> withObjects = new ArrayList<>();
  private int[] removed = new int[16];
  private int removedCount;

  EndedGeneration(Generation generation) {
    this.generation = generation;
    this.rows = generation.rows;
  }

  public Generation generation() {
    return generation;
  }

  /** Takes the sources and targets of moves. If this is called first, {@link #peek} omits them. */
  public List<ChangedRow> moved() {
    if (moved == null) {
      generation.moved.forEach(key -> take(rows.rowHashOf(key)));
      moved = List.copyOf(taken);
      taken.clear();
      moved.forEach(this::note);
    }
    return moved;
  }

  /** The next row, roughly in the order of the table; null at the end. */
  public @Nullable ChangedRow peek() {
    while (taken.isEmpty() && (nextEntry < entries.length || nextRange < ChangedHashes.RANGES)) {
      if (nextEntry < entries.length) {
        int[] rowHashes = new int[Math.min(Store.PREFETCHED_KEYS, entries.length - nextEntry)];
        Arrays.setAll(rowHashes, i -> ChangedHashes.rowHashOf(entries[nextEntry + i]));
        nextEntry += rowHashes.length;
        rows.prefetcher.prefetch(rowHashes, false);
        for (int rowHash : rowHashes) {
          take(rowHash);
        }
      } else {
        entries = generation.rowHashes.sorted(nextRange);
        nextRange++;
        nextEntry = 0;
      }
    }
    return taken.peek();
  }

  /** Moves past the row that {@link #peek} returned, once the writer's batch has it. */
  public void advance() {
    note(taken.remove());
  }

  private void take(int rowHash) {
    rows.visit(
        rowHash,
        (head, _, _) -> {
          if (head.generation() != generation.number || head.is(Head.TAKEN)) {
            return true;
          }
          taken.add(new ChangedRow(rowHash, head, generation));
          head.set(Head.TAKEN);
          return !head.is(Head.SUPERSEDED);
        });
  }

  private void note(ChangedRow row) {
    if (row.isRemoved()) {
      removed = removedCount < removed.length ? removed : Arrays.copyOf(removed, 2 * removedCount);
      removed[removedCount++] = row.rowHash();
    } else if (row.elements() != null) {
      withObjects.add(row);
    }
  }

  /** Drops the removed rows from memory; called once the table has the whole generation. */
  void forgetRemoved() {
    Arrays.stream(removed, 0, removedCount)
        .forEach(rowHash ->
            rows.visit(
                rowHash,
                (head, _, _) -> !head.is(Head.REMOVED) || head.generation() > generation.number));
  }

  /** The rows whose contents were objects. */
  List<ChangedRow> withObjects() {
    return withObjects;
  }
}
