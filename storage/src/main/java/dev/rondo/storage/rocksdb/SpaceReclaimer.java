package dev.rondo.storage.rocksdb;

import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns the disk space of removed rows on an idle node. Otherwise only new writes do that: they
 * make the store delete old files of the log, and make RocksDB compact its files. For one thread at
 * a time.
 */
final class SpaceReclaimer {
  private static final Logger LOG = LoggerFactory.getLogger(SpaceReclaimer.class);

  static final long TICK_MILLIS = 30_000;

  /** A node with no more changes between two ticks is idle. */
  private static final long IDLE_ROWS = 3_000;

  /** Less is not worth a compaction. */
  private static final long MIN_BYTES = 8 << 20;

  private final RocksParts parts;
  private long changesAtTick;
  private Usage afterLast = new Usage(0, 0, 0, 0);

  /**
   * @param diskBytes of table files and log
   * @param liveBytes of the keys and values that clients see
   * @param rows in the table, with tombstones
   * @param changes of rows, since the start
   */
  private record Usage(long diskBytes, long liveBytes, long rows, long changes) {}

  SpaceReclaimer(RocksParts parts) {
    this.parts = parts;
  }

  void tick() {
    Usage now = usage();
    boolean isIdle = now.changes() - changesAtTick <= IDLE_ROWS;
    changesAtTick = now.changes();
    boolean hasRoom = parts.guard().freeBytes() > now.liveBytes();
    boolean isHealthy = parts.commits().failure() == null && !parts.table().isFailing();
    if (isIdle && hasRoom && isHealthy && isMostlyGarbage(now)) {
      parts.table().writeAll();
      parts.files().compact();
      afterLast = usage();
      LOG.info(
          "compacted the data on disk from {} to {} MB",
          now.diskBytes() >> 20,
          afterLast.diskBytes() >> 20);
    }
  }

  /**
   * Tombstones and hints look like garbage. So after a compaction, much has to change before the
   * next one.
   */
  private boolean isMostlyGarbage(Usage now) {
    return now.diskBytes() > MIN_BYTES + 2 * now.liveBytes()
        && (now.diskBytes() > MIN_BYTES + 2 * afterLast.diskBytes()
            || now.liveBytes() < afterLast.liveBytes() / 2
            || now.changes() - afterLast.changes() > afterLast.rows() / 2);
  }

  private Usage usage() {
    long liveBytes =
        IntStream.range(0, parts.databases().current().databases())
            .mapToLong(parts.rows()::bytes)
            .sum();
    return new Usage(
        parts.files().property("rocksdb.total-sst-files-size")
            + parts.changed().current().replayCost(),
        liveBytes,
        parts.files().entriesProperty("rocksdb.estimate-num-keys"),
        parts.commits().committedRows());
  }
}
