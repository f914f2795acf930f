package dev.rondo.storage.store;

import java.nio.file.Path;

/**
 * The settings of a store.
 *
 * @param directory the node's data directory; created if it is missing
 * @param databases the number of logical databases, 1 to 64
 * @param fsync when writes are fsynced
 * @param cacheBytes the heap memory that belongs to rows
 * @param lentBytes more heap memory, for copies of bodies; the collector takes it back when others
 *     need it
 * @param blockCacheBytes the limit of RocksDB's block cache with its write buffers, outside the
 *     heap
 * @param minFreeDiskBytes with less free disk, changes that add data are refused
 * @param readThreads threads for reads from the disk
 * @param hintLimits the limits of hints for each node
 */
public record StoreSettings(
    Path directory,
    int databases,
    Fsync fsync,
    long cacheBytes,
    long lentBytes,
    long blockCacheBytes,
    long minFreeDiskBytes,
    int readThreads,
    HintLimits hintLimits) {
  /** The most databases that can be asked for. */
  public static final int MAX_DATABASES = 64;

  public StoreSettings {
    if (databases < 1 || databases > MAX_DATABASES) {
      throw new IllegalArgumentException("databases must be 1 to 64: " + databases);
    }
    if (readThreads < 1 || cacheBytes < 0 || lentBytes < 0 || blockCacheBytes < 1) {
      throw new IllegalArgumentException("threads and sizes must be positive");
    }
  }

  /** Settings without lent memory, and with the default limits of hints. */
  public StoreSettings(
      Path directory,
      int databases,
      Fsync fsync,
      long cacheBytes,
      long blockCacheBytes,
      long minFreeDiskBytes,
      int readThreads) {
    this(
        directory,
        databases,
        fsync,
        cacheBytes,
        0,
        blockCacheBytes,
        minFreeDiskBytes,
        readThreads,
        HintLimits.DEFAULT);
  }

  /** When the commit log is fsynced: Redis's {@code appendfsync}. */
  public enum Fsync {
    /** Before each reply. */
    ALWAYS,
    /**
     * Once per second. A crash of the machine loses at most about a second of writes; a crash of
     * the process loses nothing.
     */
    EVERYSEC,
    /** When the operating system decides. A crash of the process loses nothing. */
    NO
  }
}
