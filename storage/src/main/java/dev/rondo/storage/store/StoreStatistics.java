package dev.rondo.storage.store;

/**
 * A store's statistics at one moment.
 *
 * @param cacheHits reads answered from the rows in memory, since start
 * @param cacheMisses reads that went to RocksDB, since start
 * @param cacheBytes the memory of rows and of the pages of large collections
 * @param memtableBytes write buffers in memory, in bytes
 * @param blockCacheBytes block cache in use, in bytes
 * @param tableReaderBytes index and filter memory outside the block cache, in bytes
 * @param diskBytes size of all table files and the body log, in bytes
 * @param estimatedRows RocksDB's estimate of all rows, all databases
 * @param tombstones of all databases in use
 * @param expiredRows rows purged by the sweeper because their time had passed, since start
 * @param unreadableRows rows known to be unreadable now; see {@link Store#unreadable}
 * @param commits batches written, since start
 * @param committedRows row changes written, since start
 * @param pendingRows row changes applied and not yet committed
 * @param stalledCommits changes that had to wait for the disk or a checkpoint, since start
 * @param writable false after the disk failed, and while it is too full or hangs
 */
public record StoreStatistics(
    long cacheHits,
    long cacheMisses,
    long cacheBytes,
    long memtableBytes,
    long blockCacheBytes,
    long tableReaderBytes,
    long diskBytes,
    long estimatedRows,
    long tombstones,
    long expiredRows,
    long unreadableRows,
    long commits,
    long committedRows,
    long pendingRows,
    long stalledCommits,
    boolean writable,
    Compression.Stats compression) {
  /** The share of the reads that were answered from memory; 1 before the first. */
  public double hitRatio() {
    return cacheMisses == 0 ? 1 : (double) cacheHits / (cacheHits + cacheMisses);
  }
}
