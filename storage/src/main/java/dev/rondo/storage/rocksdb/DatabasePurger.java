package dev.rondo.storage.rocksdb;

import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.RowKey;
import java.util.BitSet;
import java.util.List;

/**
 * Deletes the rows of dropped databases, so that their ids can be used again. They are distributed
 * over all slots, so this reads all rows, in limited steps. Clients cannot see these rows, so their
 * deletion is not logged.
 */
final class DatabasePurger {
  private static final int STEP_ROWS = 2048;
  private static final byte[] END = {};

  private final RocksParts parts;

  DatabasePurger(RocksParts parts) {
    this.parts = parts;
  }

  /** Purges all dropped databases; for a thread that may wait long. */
  synchronized void purge() {
    if (!parts.databases().current().hasDropped() || parts.commits().failure() != null) {
      return;
    }
    long removals = parts.databases().removals();
    BitSet ids = parts.databases().current().dropped();
    // from here on only the table has rows of these databases
    parts.table().writeAll();
    byte[] next = RowKey.firstAt(0);
    while (next.length > 0 && removals == parts.databases().removals()) {
      byte[] from = next;
      next = parts.table().change(batch -> deleteSome(batch, from, ids));
    }
    // the ids may be used at once, so the old rows must not return after a crash
    parts.files().flush();
    release(ids, removals);
  }

  /** Deletes the next rows; returns where to continue, {@link #END} at the end. */
  private byte[] deleteSome(TableBatch batch, byte[] from, BitSet ids) {
    return parts
        .files()
        .walk(
            parts.files().entries(),
            iterator -> {
              RowWalk rows = new RowWalk(iterator, parts.unreadable());
              int passed = 0;
              for (boolean more = rows.seek(from); more; more = rows.next()) {
                if (passed++ == STEP_ROWS) {
                  return rows.rowKey();
                }
                Key physical = ids.get(RowKey.database(rows.rowKey())) ? rows.key() : null;
                if (physical != null) {
                  delete(physical, rows.version(physical), batch);
                }
              }
              return END;
            });
  }

  private void delete(Key physical, StoredRow row, TableBatch batch) {
    batch.deleteDropped(physical, row.indexedExpiryMillis(), row.entry().elements().collection());
    parts.cache().remove(physical);
    parts.unreadable().forget(physical);
  }

  /** Releases the ids, unless everything was removed meanwhile: then they may be in use again. */
  private void release(BitSet ids, long removals) {
    parts.locks().lockExclusively();
    try {
      if (removals == parts.databases().removals()) {
        DatabaseMap map = parts.databases().current().purged(ids);
        parts
            .publisher()
            .publish(StripedLocks.allStripes(), List.of(new BatchOperation.MapDatabases(map)));
      }
    } finally {
      parts.locks().unlockExclusively();
    }
  }
}
