package dev.rondo.storage.rocksdb;

import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.StoreSettings.Fsync;
import dev.rondo.storage.store.StoreStatistics;

/** The regular background work of a store, and its figures. */
final class BackgroundWork {
  private static final long TICK_MILLIS = 100;
  private static final long SYNC_MILLIS = 1000;

  private static final long DISK_CHECK_MILLIS = 1000;
  private static final long RETRY_MILLIS = 500;
  private static final long PURGE_MILLIS = 1000;
  private static final long RECHECK_MILLIS = 60_000;

  private final RocksParts parts;
  private final ExpirySweeper sweeper;
  private final DatabasePurger purger;
  private final SlotCounter slotCounter;
  private long tableErrors;

  BackgroundWork(RocksParts parts, RocksExtras extras) {
    this.parts = parts;
    this.sweeper = new ExpirySweeper(parts, extras);
    this.purger = new DatabasePurger(parts);
    this.slotCounter = new SlotCounter(parts);
  }

  void start() {
    StoreThreads threads = parts.threads();
    threads.every(TICK_MILLIS, "sweeping and counting rows", this::tick);
    threads.every(SYNC_MILLIS, "forcing the log to disk", this::syncLog);
    threads.every(DISK_CHECK_MILLIS, "checking the free disk space", parts.guard()::check);
    threads.every(DISK_CHECK_MILLIS, "checking the table", this::checkTable);
    threads.every(
        SpaceReclaimer.TICK_MILLIS, "reclaiming disk space", new SpaceReclaimer(parts)::tick);
    threads.every(RETRY_MILLIS, "writing the log again", parts.commits()::tryAgain);
    threads.every(PURGE_MILLIS, "purging flushed databases", purger::purge);
    threads.every(RECHECK_MILLIS, "reading unreadable rows again", this::readAgain);
  }

  /** One timer for all frequent work: waking a thread costs an idle node more than the work. */
  private void tick() {
    parts.shareMemory();
    try {
      sweeper.tick();
    } finally {
      slotCounter.tick();
    }
  }

  /** RocksDB may have stopped after an error on a thread of its own. */
  private void checkTable() {
    long errors = parts.files().property("rocksdb.background-errors");
    if (errors != tableErrors) {
      tableErrors = errors;
      parts.table().writeSoon();
    }
  }

  /** With ALWAYS, only changes from before that setting was made still have to be forced. */
  private void syncLog() {
    if (parts.commits().fsync() != Fsync.NO) {
      parts.sync();
    }
  }

  /** Rows that the disk could not return for a moment may be readable again. */
  private void readAgain() {
    for (Key physical : parts.unreadable().physicalKeys()) {
      StoredRow row = parts.lookup().find(physical, true).row();
      if (!row.isUnreadable() && parts.pages().areWhole(physical, row)) {
        parts.unreadable().forget(physical);
      }
    }
  }

  /**
   * Purges dropped databases until an exclusive transaction can flush every database once; may take
   * long.
   */
  void makeRoomForFlushes() {
    DatabaseMap map = parts.databases().current();
    if (map.unused().cardinality() < map.databases()) {
      purger.purge();
    }
  }

  void pauseExpiry(boolean paused) {
    sweeper.pause(paused);
  }

  StoreStatistics statistics() {
    RocksFiles files = parts.files();
    CommitQueue commits = parts.commits();
    return new StoreStatistics(
        parts.lookup().hits(),
        parts.lookup().misses(),
        parts.cache().weightBytes(),
        files.property("rocksdb.cur-size-all-mem-tables"),
        files.blockCacheBytes(),
        files.property("rocksdb.estimate-table-readers-mem"),
        files.property("rocksdb.total-sst-files-size"),
        files.entriesProperty("rocksdb.estimate-num-keys"),
        sweeper.purgedRows(),
        parts.unreadable().keys().size(),
        commits.commits(),
        commits.committedRows(),
        parts.openBatch().size(),
        parts.backpressure().parkedEver(),
        parts.syncer().lastSyncMillis(),
        commits.failure() == null && !parts.guard().isFull() && !parts.table().isFailing());
  }
}
