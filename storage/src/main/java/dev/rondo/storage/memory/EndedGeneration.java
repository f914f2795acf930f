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
  private final Budget budget;
  private final long bodyId;

  private @Nullable List<ChangedRow> moved;
  private int nextRange;
  private long[] entries = {};
  private int nextEntry;

  /** Copies that were not {@linkplain #advance passed} yet. */
  private final Queue<ChangedRow> taken = new ArrayDeque<>();

  /** Passed rows with a body in kept memory, until {@link #stored}. */
  private final List<ChangedRow> withBody = new ArrayList<>();

  private final List<ChangedRow> withObjects = new ArrayList<>();
  private int[] removed = new int[16];
  private int removedCount;

  EndedGeneration(Generation generation, Budget budget, Watermark written) {
    this.generation = generation;
    this.rows = generation.rows;
    this.budget = budget;
    this.bodyId = written.bodyId(generation.number);
  }

  public Generation generation() {
    return generation;
  }

  /** The sources and targets of moves, which {@link #peek} leaves out if this is called first. */
  public List<ChangedRow> moved() {
    if (moved == null) {
      generation.moved.forEach(key -> take(rows.nameOf(key)));
      moved = List.copyOf(taken);
      taken.clear();
      moved.forEach(this::note);
    }
    return moved;
  }

  /** The next row, about in the order of the table; null at the end. */
  public @Nullable ChangedRow peek() {
    while (taken.isEmpty() && (nextEntry < entries.length || nextRange < ChangedNames.RANGES)) {
      if (nextEntry < entries.length) {
        int[] names = new int[Math.min(Store.PREFETCHED_KEYS, entries.length - nextEntry)];
        Arrays.setAll(names, i -> ChangedNames.nameOf(entries[nextEntry + i]));
        nextEntry += names.length;
        rows.prefetcher.prefetch(names, generation.bodyBytes() > 0);
        for (int name : names) {
          take(name);
        }
      } else {
        entries = generation.names.sorted(nextRange);
        nextRange++;
        nextEntry = 0;
      }
    }
    return taken.peek();
  }

  /** The writer's batch has the row that {@link #peek} returned. */
  public void advance() {
    note(taken.remove());
  }

  private void take(int name) {
    rows.visit(
        name,
        (head, index, place) -> {
          if (head.generation() != generation.number || head.is(Head.TAKEN)) {
            return true;
          }
          taken.add(new ChangedRow(name, head, generation));
          head.set(Head.TAKEN);
          return !head.is(Head.SUPERSEDED);
        });
  }

  private void note(ChangedRow row) {
    if (row.isRemoved()) {
      removed = removedCount < removed.length ? removed : Arrays.copyOf(removed, 2 * removedCount);
      removed[removedCount++] = row.name();
    } else if (row.body() != null) {
      withBody.add(row);
    } else if (row.elements() != null) {
      withObjects.add(row);
    }
  }

  /** The table has all rows that were passed, so their bodies move to lent memory. */
  public void stored() {
    for (ChangedRow row : withBody) {
      rows.visit(
          row.name(),
          (head, index, place) -> {
            long handle = head.contents();
            if (Contents.isUnwritten(handle)
                && head.isOf(row.rowKey())
                && rows.contents.idOf(handle) == bodyId) {
              head.contents(stored(handle, row.name()));
            }
            return true;
          });
      generation.evictor.makeRoom(RowMemory.FEW_STEPS);
    }
    withBody.clear();
  }

  private long stored(long handle, int name) {
    if (!budget.isFarExceeded()) {
      return rows.contents.stored(handle, name);
    }
    rows.contents.free(handle);
    return Contents.NONE;
  }

  /** Forgets the rows that the table has deleted; once it has the whole generation. */
  void forgetRemoved() {
    Arrays.stream(removed, 0, removedCount)
        .forEach(
            name ->
                rows.visit(
                    name,
                    (head, index, place) ->
                        !head.is(Head.REMOVED) || head.generation() > generation.number));
  }

  /** The rows whose contents were objects. */
  List<ChangedRow> withObjects() {
    return withObjects;
  }
}
