package dev.rondo.server.routing;

import dev.rondo.cluster.Completions;
import dev.rondo.cluster.keyspace.Keyspace;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanPage;
import java.util.List;

/** Pages of neighbouring slots: the part of a scan over all nodes that one node can answer. */
final class ScanRun {
  private ScanRun() {}

  /** Reads a page of a keyspace, without the keys of slots after the last one. */
  static void read(
      Keyspace keyspace,
      int database,
      long cursor,
      int maxKeys,
      int lastSlot,
      Completion<ScanPage> done) {
    keyspace.scan(database, cursor, maxKeys, Completions.map(done, page -> clip(page, lastSlot)));
  }

  /**
   * Drops the keys after {@code lastSlot}. If the page covers the end of that slot, its cursor
   * moves to the next slot.
   */
  static ScanPage clip(ScanPage page, int lastSlot) {
    boolean over = page.nextCursor() == ScanPage.END || page.nextCursor() >>> 32 > lastSlot;
    if (!over) {
      return page;
    }
    List<ScanPage.Row> rows =
        page.rows().stream().filter(row -> row.key().slot() <= lastSlot).toList();
    long next = lastSlot == Slots.COUNT - 1 ? ScanPage.END : ScanPage.cursorAt(lastSlot + 1, 0);
    return new ScanPage(next, rows);
  }
}
