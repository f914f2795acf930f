package dev.rondo.storage.writebehind;

import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.table.ExpiryIndex;
import dev.rondo.storage.table.Family;
import dev.rondo.storage.table.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The changes of the expiry index that belong to one batch. Rows come in the order of their keys,
 * so their times are random. RocksDB inserts them faster in the order of the index, because
 * neighbours share most of their path through its skip list. Not thread-safe.
 */
final class IndexChanges {
  private static final byte[] NOTHING = new byte[0];

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Change(long millis, byte[] rowKey, boolean isAdded) {}

  private final List<Change> changes = new ArrayList<>();

  /** Moves a row from one time to another; each may be {@link StoredRow#NOT_INDEXED}. */
  void move(byte[] rowKey, long beforeMillis, long afterMillis) {
    if (beforeMillis != StoredRow.NOT_INDEXED) {
      changes.add(new Change(beforeMillis, rowKey, false));
    }
    if (afterMillis != StoredRow.NOT_INDEXED) {
      changes.add(new Change(afterMillis, rowKey, true));
    }
  }

  /** Hands all changes to a batch. The sort is stable, so those of one place keep their order. */
  void drainTo(Table.Batch batch) {
    changes.sort(Comparator.comparingLong(Change::millis));
    for (Change change : changes) {
      byte[] place = ExpiryIndex.encode(change.millis(), change.rowKey());
      if (change.isAdded()) {
        batch.put(Family.EXPIRY, place, NOTHING);
      } else {
        batch.delete(Family.EXPIRY, place);
      }
    }
    changes.clear();
  }
}
