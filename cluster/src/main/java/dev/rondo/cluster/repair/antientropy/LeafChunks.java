package dev.rondo.cluster.repair.antientropy;

import dev.rondo.cluster.async.Completions;
import dev.rondo.storage.Completion;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.SlotLeaves;
import dev.rondo.storage.store.Store;
import java.util.List;

/** Reads this node's rows of a leaf, chunk by chunk. */
final class LeafChunks {
  /** The approximate number of rows that are read, sent and compared at a time. */
  static final int CHUNK_ROWS = 512;

  /** The rows of the first chunk. Most leaves are short, and a scan does not end with its leaf. */
  private static final int FIRST_CHUNK_ROWS = 32;

  private final Store store;

  LeafChunks(Store store) {
    this.store = store;
  }

  /**
   * Reads a chunk.
   *
   * @param cursor {@link ScanChunk#END} for the beginning
   * @param done receives rows of the leaf alone, and where to continue, END at its end
   */
  void chunk(int slot, int leaf, long cursor, Completion<ScanChunk> done) {
    long from = cursor == ScanChunk.END ? SlotLeaves.cursorOf(slot, leaf) : cursor;
    int rows = cursor == ScanChunk.END ? FIRST_CHUNK_ROWS : CHUNK_ROWS;
    store.scanSlots(
        slot, slot, from, rows, Completions.map(done, chunk -> ofLeaf(chunk, slot, leaf)));
  }

  /**
   * Up to which event a key that is on no chunk was certainly purged; 0 for none, while unreadable
   * rows are skipped. To be called after the chunk was read.
   */
  long completeUpTo(int slot) {
    return store.isWhole(slot, slot) ? store.settledUpTo(slot) : 0;
  }

  private static ScanChunk ofLeaf(ScanChunk chunk, int slot, int leaf) {
    List<ScanChunk.Row> rows =
        chunk.rows().stream().filter(row -> SlotLeaves.leafOf(row.key()) == leaf).toList();
    boolean ended =
        rows.size() < chunk.rows().size()
            || (leaf + 1 < SlotLeaves.COUNT
                && chunk.nextCursor() >= SlotLeaves.cursorOf(slot, leaf + 1));
    return new ScanChunk(ended ? ScanChunk.END : chunk.nextCursor(), rows);
  }
}
