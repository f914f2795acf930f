package dev.rondo.server.routing.scan;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanChunk;
import java.util.List;

/** Chunks of neighbouring slots: what a node of release 0.4.0 asks for in a scan. */
final class ScanRun {
  private ScanRun() {}

  /** Reads a chunk of a keyspace, without the keys of slots after the last one. */
  static void read(
      Keyspace keyspace,
      int database,
      long cursor,
      int maxKeys,
      int lastSlot,
      Completion<ScanChunk> done) {
    keyspace.scan(
        database,
        cursor,
        maxKeys,
        Consistency.ONE,
        Completions.map(done, chunk -> clip(chunk, lastSlot)));
  }

  /**
   * Drops the keys after {@code lastSlot}. If the chunk covers the end of that slot, its cursor
   * moves to the next slot.
   */
  static ScanChunk clip(ScanChunk chunk, int lastSlot) {
    boolean over = chunk.nextCursor() == ScanChunk.END || chunk.nextCursor() >>> 32 > lastSlot;
    if (!over) {
      return chunk;
    }
    List<ScanChunk.Row> rows =
        chunk.rows().stream().filter(row -> row.key().slot() <= lastSlot).toList();
    long next = lastSlot == Slots.COUNT - 1 ? ScanChunk.END : ScanChunk.cursorAt(lastSlot + 1, 0);
    return new ScanChunk(next, rows);
  }
}
