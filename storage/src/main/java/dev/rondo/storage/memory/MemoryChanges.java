package dev.rondo.storage.memory;

import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.change.RowChange;
import dev.rondo.storage.key.Key;
import java.util.Arrays;
import java.util.List;

/** Applies changes to the rows in memory, and undoes them. Callers hold the key's lock. */
public final class MemoryChanges {
  private final Generations generations;
  private final RowEditor editor;
  private final IdleTimes idleTimes;

  MemoryChanges(Generations generations, RowEditor editor, IdleTimes idleTimes) {
    this.generations = generations;
    this.editor = editor;
    this.idleTimes = idleTimes;
  }

  /** Makes a change visible, after it was appended to the open batch. */
  public void apply(RowChange change) {
    apply(change, true);
  }

  /**
   * Applies a change to the rows in memory.
   *
   * @param knowsTable false if the table's row was not looked up
   */
  public void apply(RowChange change, boolean knowsTable) {
    Generation generation = generations.current();
    editor.apply(change, generation, knowsTable, idleTimes.second());
    generation.evictor.makeRoom(MemoryLimiter.FEW_STEPS);
  }

  /**
   * Copies rows from the log into their cells without decoding them; only while the store opens.
   * The sweeper finds them when the table has them.
   *
   * @param values for each key, a short row or a head whose body is in the body log
   */
  public void restore(List<Key> physical, List<ByteCursor> values) {
    Generation generation = generations.current();
    int[] rowHashes = new int[physical.size()];
    Arrays.setAll(rowHashes, i -> generation.rows.rowHashOf(physical.get(i)));
    generation.rows.prefetcher.prefetch(rowHashes, false);
    for (int i = 0; i < rowHashes.length; i++) {
      RowEditor.restore(
          physical.get(i),
          rowHashes[i],
          Head.Value.of(values.get(i)),
          generation,
          idleTimes.second());
    }
  }

  /** Undoes a change that the log does not have; with everything locked, the last change first. */
  public void undo(RowChange change) {
    editor.undo(change, generations.current().rows);
    if (change.wasWritten()) {
      generations.unwritten().forEach(generation -> generation.trees.remove(change.key()));
    }
  }
}
