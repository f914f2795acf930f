package dev.rondo.storage.rocksdb;

import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.rocksdb.PageScanner.Range;
import dev.rondo.storage.rocksdb.RowLookup.Loaded;
import dev.rondo.storage.store.ScanPage;

/**
 * Deletes all rows of some slots, in limited steps. Each row is purged under its own lock, so that
 * its pages, its place in the expiry index, the cache and the counters change with it. Works on
 * physical keys, which stay the same when databases are swapped meanwhile.
 */
final class SlotDropper {
  /** Rows in a step, which are committed together. */
  static final int STEP_ROWS = 1024;

  private final RocksParts parts;
  private final PageScanner scanner;

  /**
   * The result of a step.
   *
   * @param nextCursor where to continue, {@link ScanPage#END} at the end
   * @param dropped the number of deleted rows
   */
  record Step(long nextCursor, long dropped) {}

  SlotDropper(RocksParts parts) {
    this.parts = parts;
    this.scanner =
        new PageScanner(parts.files(), parts.changed(), parts.unreadable(), parts.slotCounts());
  }

  /** Drops the next rows; for a thread that may wait for the disk. */
  Step step(int firstSlot, int lastSlot, long cursor) {
    Range range = new Range(id -> isInUse(id) ? id : -1, firstSlot, lastSlot, true);
    ScanPage page = scanner.scan(range, cursor, STEP_ROWS, changed -> {});
    long dropped = 0;
    for (ScanPage.Row row : page.rows()) {
      dropped += drop(row.key()) ? 1 : 0;
    }
    return new Step(page.nextCursor(), dropped);
  }

  /** Rows of flushed databases are deleted by the {@link DatabasePurger}. */
  private boolean isInUse(int id) {
    return parts.databases().current().logical(id) >= 0;
  }

  private boolean drop(Key physical) {
    Loaded loaded = parts.lookup().find(physical, false);
    int stripe = StripedLocks.stripeOf(physical);
    parts.locks().lock(stripe);
    try {
      if (loaded.stripeVersion() != parts.locks().version(stripe)) {
        loaded = parts.lookup().find(physical, false);
      }
      StoredRow row = loaded.row();
      if (row.isAbsent() || !isInUse(physical.database())) {
        return false;
      }
      parts.publisher().publish(RowChange.purge(physical, row));
      return true;
    } finally {
      parts.locks().unlock(stripe);
    }
  }
}
