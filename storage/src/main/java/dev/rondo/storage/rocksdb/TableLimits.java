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
  /**
   * After a crash the log is read again: so many bytes, and so many rows to look up, take a second
   * or two.
   */
  private static final long MAX_LOG_BYTES = 256L << 20;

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

  /** Whether a generation is to be ended. */
  boolean isDue(Generation generation, long logBytes) {
    return generation.weightBytes() >= maxBytes / 2
        || generation.rows() >= MAX_ROWS
        || logBytes >= MAX_LOG_BYTES;
  }

  /** Whether changes have to wait. */
  boolean isFull(ChangedRows rows) {
    return rows.weightBytes() >= maxBytes;
  }
}
