package dev.rondo.storage.table;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Decides when RocksDB copies the table's bodies out of its oldest blob files, so that it can
 * delete these. If it always may, each compaction does that, however little it frees. Thread-safe.
 */
final class BlobGarbage {
  /** Copying begins when this share of the files is garbage. The oldest have few bodies by then. */
  static final double MAX_SHARE = 0.5;

  /** The share of the files that a compaction empties. */
  private static final double OLDEST_SHARE = 0.2;

  @GuardedBy("this")
  private boolean isCollecting;

  /** Whether a compaction of everything runs, which empties all files. */
  @GuardedBy("this")
  private boolean collectsAll;

  /** Turns the copying on or off. */
  synchronized void check(RocksDB database, ColumnFamilyHandle bodies) throws RocksDBException {
    long all = database.getLongProperty(bodies, "rocksdb.live-blob-file-size");
    long garbage = database.getLongProperty(bodies, "rocksdb.live-blob-file-garbage-size");
    if (!collectsAll && isCollecting != (garbage > MAX_SHARE * all)) {
      set(database, bodies, !isCollecting, OLDEST_SHARE);
    }
  }

  /** Begins or ends a compaction of everything. */
  synchronized void collectAll(RocksDB database, ColumnFamilyHandle bodies, boolean begins)
      throws RocksDBException {
    collectsAll = begins;
    set(database, bodies, begins, 1);
  }

  @GuardedBy("this")
  private void set(RocksDB database, ColumnFamilyHandle bodies, boolean collects, double share)
      throws RocksDBException {
    database.setOptions(
        bodies,
        MutableColumnFamilyOptions.builder()
            .setEnableBlobGarbageCollection(collects)
            .setBlobGarbageCollectionAgeCutoff(share)
            .build());
    isCollecting = collects;
  }
}
