package dev.rondo.cluster.data.undo;

import dev.rondo.storage.Completion;
import java.util.List;

/**
 * Undoes flushes. No node keeps the state of an undo: its caller has the cursor, and each step is
 * idempotent. Thread-safe.
 */
public interface FlushUndo {
  /** The retained flushes that have removed keys, the latest first. */
  void list(Completion<List<RetainedFlush>> done);

  /**
   * Restores the next chunk of keys.
   *
   * @param cursor a position, see {@link dev.rondo.storage.store.ScanChunk#cursorAt}
   * @param lastSlot where to stop, included
   * @param done fails with {@link UndoRefusedException} if a retry does not help
   */
  void step(UndoScope scope, long cursor, int lastSlot, Completion<UndoProgress> done);
}
