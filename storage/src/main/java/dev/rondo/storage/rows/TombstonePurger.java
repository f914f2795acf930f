package dev.rondo.storage.rows;

import dev.rondo.storage.change.PhysicalDatabases;
import dev.rondo.storage.change.RowChange;
import dev.rondo.storage.change.StripedLocks;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.rows.ChunkScanner.Range;
import dev.rondo.storage.rows.RowLookup.Loaded;
import dev.rondo.storage.store.PurgedChunk;
import dev.rondo.storage.store.ScanChunk;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/**
 * Removes the tombstones of one chunk of a scan. A row is read a second time only if its stripe has
 * changed since the scan began. Caches nothing.
 */
public final class TombstonePurger {
  /** Rows that are scanned for one commit: about a millisecond of work. */
  public static final int CHUNK_ROWS = 1024;

  private final ChunkScanner scanner;
  private final RowLookup lookup;
  private final RowPublisher publisher;
  private final StripedLocks locks;
  private final PhysicalDatabases databases;

  public TombstonePurger(
      ChunkScanner scanner,
      RowLookup lookup,
      RowPublisher publisher,
      StripedLocks locks,
      PhysicalDatabases databases) {
    this.scanner = scanner;
    this.lookup = lookup;
    this.publisher = publisher;
    this.locks = locks;
    this.databases = databases;
  }

  /**
   * Purges the next chunk; for a thread that may wait for the disk.
   *
   * @param mayGo receives logical keys
   */
  public PurgedChunk purge(
      int firstSlot, int lastSlot, long cursor, BiPredicate<Key, Entry> mayGo) {
    long[] versions = locks.versions();
    Range range = new Range(id -> databases.isInUse(id) ? id : -1, firstSlot, lastSlot, true);
    ScanChunk chunk = scanner.scan(range, cursor, CHUNK_ROWS, _ -> {});
    List<ScanChunk.Row> scanned = new ArrayList<>(chunk.rows().size());
    int purged = 0;
    for (ScanChunk.Row row : chunk.rows()) {
      int database = databases.current().logical(row.key().database());
      if (database >= 0) {
        Key key = row.key().inDatabase(database);
        scanned.add(new ScanChunk.Row(key, row.entry(), row.isLogged()));
        boolean isCandidate = row.entry().isTombstone() && mayGo.test(key, row.entry());
        purged += isCandidate && purge(row, versions, mayGo) ? 1 : 0;
      }
    }
    return new PurgedChunk(new ScanChunk(chunk.nextCursor(), scanned), purged);
  }

  /**
   * @param versions for each stripe, the version at which the scanned rows are current
   */
  private boolean purge(ScanChunk.Row scanned, long[] versions, BiPredicate<Key, Entry> mayGo) {
    Key physical = scanned.key();
    int stripe = StripedLocks.stripeOf(physical);
    Loaded loaded =
        versions[stripe] == locks.version(stripe)
            ? new Loaded(physical, StoredRow.of(scanned.entry()), versions[stripe])
            : lookup.find(physical, false);
    return lookup.whileLocked(
        loaded,
        row -> {
          int database = databases.current().logical(physical.database());
          if (database < 0
              || row.isAbsent()
              || !row.entry().isTombstone()
              || !mayGo.test(physical.inDatabase(database), row.entry())) {
            return false;
          }
          boolean isScanCurrent = versions[stripe] == locks.version(stripe);
          publisher.publish(RowChange.purge(physical, row));
          if (isScanCurrent) {
            versions[stripe] = locks.version(stripe); // the stripe's other rows have not changed
          }
          return true;
        });
  }
}
