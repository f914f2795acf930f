package dev.rondo.storage.rows;

import dev.rondo.storage.change.PhysicalDatabases;
import dev.rondo.storage.change.RowChange;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.rows.ChunkScanner.Range;
import dev.rondo.storage.store.ScanChunk;
import java.util.function.Predicate;

/**
 * Deletes all rows of some slots, in limited steps. Each row is purged under its own lock, so that
 * its chunks, its place in the expiry index, the cache and the counters change with it. Works on
 * physical keys, which stay the same when databases are swapped meanwhile.
 */
public final class SlotDropper {
  /** Rows in a step, which are committed together. */
  public static final int STEP_ROWS = 256;

  private final ChunkScanner scanner;
  private final RowLookup lookup;
  private final RowPublisher publisher;

  private final PhysicalDatabases databases;

  /**
   * The result of a step.
   *
   * @param nextCursor where to continue, {@link ScanChunk#END} at the end
   * @param dropped the number of deleted rows
   */
  public record Step(long nextCursor, long dropped) {}

  public SlotDropper(
      ChunkScanner scanner, RowLookup lookup, RowPublisher publisher, PhysicalDatabases databases) {

    this.scanner = scanner;
    this.lookup = lookup;
    this.publisher = publisher;

    this.databases = databases;
  }

  /** Drops the next rows; for a thread that may wait for the disk. */
  public Step step(int firstSlot, int lastSlot, long cursor) {
    Range range = new Range(id -> databases.isInUse(id) ? id : -1, firstSlot, lastSlot, true);
    ScanChunk chunk = scanner.scan(range, cursor, STEP_ROWS, _ -> {});
    long dropped = 0;
    for (ScanChunk.Row row : chunk.rows()) {
      dropped += drop(row.key()) ? 1 : 0;
    }
    return new Step(chunk.nextCursor(), dropped);
  }

  /** Purges one row, if it exists. Rows of flushed databases are left to the purger. */
  public boolean drop(Key physical) {
    return dropIf(physical, _ -> true);
  }

  /** Purges one row if its version meets a condition, which is tested under the row's lock. */
  public boolean dropIf(Key physical, Predicate<Entry> condition) {
    return lookup.whileLocked(
        physical,
        row -> {
          boolean drops =
              !row.isAbsent()
                  && databases.isInUse(physical.database())
                  && condition.test(row.entry());
          if (drops) {
            publisher.publish(RowChange.purge(physical, row));
          }
          return drops;
        });
  }
}
