package dev.rondo.storage.rocksdb;

import dev.rondo.storage.rocksdb.ChangedRows.Generation;

/**
 * Decides when changed rows are written to the table, and divides the memory for rows: changed rows
 * take what they need, up to a bound, and the cache has all the rest.
 *
 * @param rowBytes memory for changed and cached rows together
 * @param maxBytes memory for changed rows; beyond it, changes wait
 */
record TableLimits(long rowBytes, long maxBytes) {
  /** After a crash the log of two generations is read again: each takes a second or so. */
  private static final long MAX_REPLAY_COST = 256L << 20;

  /** Applying a record takes about as long as reading so many bytes of the log. */
  private static final long RECORD_COST = 256;

  private static final long MAX_ROWS = 300_000;

  private static final long MIN_BYTES = 1 << 20;

  /** The limits of a store with so much memory for rows. */
  static TableLimits of(long rowBytes) {
    return new TableLimits(rowBytes, Math.max(MIN_BYTES, rowBytes / 3 * 2));
  }

  /** What the cache may take now. */
  long cacheBytes(ChangedRows rows) {
    return Math.max(rowBytes / 3, rowBytes - rows.uncachedBytes());
  }

  /** The work of reading a part of the log after a crash, in bytes. */
  static long replayCost(long logBytes, int records) {
    return logBytes + RECORD_COST * records;
  }

  /**
   * Whether a generation is to be ended. A growing collection ends it early, because its pages also
   * take room in the next one while they are written.
   */
  boolean isDue(Generation generation) {
    return generation.weightBytes() >= maxBytes / 2
        || generation.heaviestTreeBytes() >= maxBytes / 5
        || hasLongLog(generation);
  }

  private static boolean hasLongLog(Generation generation) {
    return generation.rows() >= MAX_ROWS || generation.replayCost() >= MAX_REPLAY_COST;
  }

  /** Whether changes have to wait for the table, because a start would take too long otherwise. */
  static boolean isLogFull(ChangedRows rows) {
    return rows.ended() != null && hasLongLog(rows.current());
  }

  /** Whether changes have to wait for memory. */
  boolean isFull(ChangedRows rows) {
    return rows.weightBytes() >= maxBytes;
  }

  /** About how many bytes may be added before changes have to wait for memory or for the table. */
  long roomBytes(ChangedRows rows) {
    return Math.min(maxBytes - rows.weightBytes(), MAX_REPLAY_COST - rows.current().replayCost());
  }
}
