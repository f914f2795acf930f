package dev.rondo.storage.engine;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.background.BackgroundJob;
import dev.rondo.storage.bodies.BodyUsage;
import dev.rondo.storage.change.DatabaseMap;
import dev.rondo.storage.commit.CommitQueue;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.StoreSettings.Fsync;
import dev.rondo.storage.store.StoreStatistics;
import dev.rondo.storage.table.Table;
import dev.rondo.storage.threads.StoreThreads;
import dev.rondo.storage.writebehind.DictionaryLearner;
import dev.rondo.storage.writebehind.SpaceReclaimer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/** The regular background work of a store, and its statistics. */
final class BackgroundWork {
  private static final long TICK_MILLIS = 100;
  private static final long SYNC_MILLIS = 1000;

  /** Bodies are forced in portions, because reads wait behind the bytes that are being forced. */
  private static final long SYNC_BYTES = 2 << 20;

  private static final long SYNC_CHECK_MILLIS = SYNC_MILLIS / 10;

  private static final long DISK_CHECK_MILLIS = 1000;
  private static final long RETRY_MILLIS = 500;
  private static final long COLLECT_MILLIS = 500;
  private static final long PURGE_MILLIS = 1000;
  private static final long RECHECK_MILLIS = 60_000;

  private static final long MIN_FREED_LOG_BYTES = 8 << 20;

  private final StoreParts parts;
  private final AtomicBoolean isSweeping = new AtomicBoolean();
  private long tableErrors;
  private long syncedNanos;
  private long syncedBodiesEnd;

  BackgroundWork(StoreParts parts) {
    this.parts = parts;
  }

  void start() {
    StoreThreads threads = parts.threads;
    syncedNanos = threads.nanoTime();
    syncedBodiesEnd = parts.bodies.end();
    threads.every(TICK_MILLIS, "sweeping and counting rows", this::tick);
    threads.every(SYNC_CHECK_MILLIS, "forcing the log to disk", this::syncLog);
    threads.every(DISK_CHECK_MILLIS, "checking the free disk space", this::checkDisk);
    threads.every(DISK_CHECK_MILLIS, "checking the table", this::checkTable);
    threads.every(SpaceReclaimer.TICK_MILLIS, "reclaiming disk space", parts.reclaimer::tick);
    threads.every(COLLECT_MILLIS, "collecting the garbage of bodies", parts.collector::tick);
    threads.every(DictionaryLearner.TICK_MILLIS, "learning a dictionary", parts.learner::tick);
    threads.every(COLLECT_MILLIS, "compressing the backlog", parts.compressor::tick);
    threads.every(RETRY_MILLIS, "writing the log again", parts.commits::tryAgain);
    threads.every(PURGE_MILLIS, "purging flushed databases", this::purge);
    threads.every(RECHECK_MILLIS, "reading unreadable rows again", this::readAgain);
    threads.every(RECHECK_MILLIS, "checking the dictionaries", parts.bodies.dictionaries()::repair);
  }

  /** One timer for all frequent work: waking a thread costs an idle node more than the work. */
  private void tick() {
    parts.writer.tick();
    if (parts.memory.limiter().evictUnused(parts.databases.current())) {
      parts.writer.writeSoon();
    }
    parts.shares.share(parts.memory);
    parts.backlog.tick();
    try {
      if (isSweeping.compareAndSet(false, true)) {
        parts.budget.of(BackgroundJob.SWEEPING).charge(this::sweep);
      }
    } finally {
      parts.slotCounter.tick();
    }
  }

  /** Further steps leave the timer's thread, so that they do not delay the table writer's tick. */
  private void sweep() {
    boolean hasMore = false;
    try {
      hasMore = parts.sweeper.stepUnlessPaused();
    } finally {
      isSweeping.set(hasMore);
    }
    if (hasMore) {
      StoreThreads.Task next =
          new StoreThreads.Task() {
            @Override
            public void run() {
              sweep();
            }

            @Override
            public void fail(StoreException noThread) {
              isSweeping.set(false); // the next tick tries again
            }
          };
      parts.budget.of(BackgroundJob.SWEEPING).submit(parts.threads::executeScan, next);
    }
  }

  /** The log must not take the last room of the disk: writing the table frees it. */
  private void checkDisk() {
    parts.backpressure.secondPassed();
    parts.guard.check();
    long logBytes = parts.memory.generations().current().replayCost(); // at least half of them
    if (logBytes > MIN_FREED_LOG_BYTES && logBytes > parts.guard.roomBytes() / 2) {
      parts.writer.writeSoon();
    }
  }

  /** RocksDB may have stopped after an error on a thread of its own. */
  private void checkTable() {
    parts.scanWindows.dropUnused();
    long errors = parts.table.stats().errors();
    if (errors != tableErrors) {
      tableErrors = errors;
      parts.writer.writeSoon();
    } else if (!parts.guard.isFull()) {
      parts.table.reclaim();
    }
  }

  /** With ALWAYS, only changes from before that setting was made still have to be forced. */
  private void syncLog() {
    long now = parts.threads.nanoTime();
    long end = parts.bodies.end();
    if (TimeUnit.NANOSECONDS.toMillis(now - syncedNanos) < SYNC_MILLIS
        && end - syncedBodiesEnd < SYNC_BYTES) {
      return;
    }
    syncedNanos = now;
    syncedBodiesEnd = end;
    parts.applyFsync();
    if (parts.commits.fsync() != Fsync.NO) {
      parts.sync();
    }
  }

  /** Rows that the disk could not return for a moment may be readable again. */
  void readAgain() {
    for (Key physical : parts.unreadable.physicalKeys()) {
      StoredRow row = parts.lookup.find(physical, true).row();
      if (!row.isUnreadable() && parts.pages.areWhole(physical, row)) {
        parts.unreadable.forget(physical);
      }
    }
  }

  private void purge() {
    trimRetained();
    parts.purger.purge();
  }

  private void trimRetained() {
    if (parts.commits.failure() == null) {
      parts.retained.trim();
    }
  }

  /**
   * Purges dropped databases until an exclusive transaction can flush every database once; may take
   * long.
   */
  void makeRoomForFlushes() {
    trimRetained();
    DatabaseMap map = parts.databases.current();
    if (map.unused().cardinality() < map.databases()) {
      parts.purger.purgeForClient();
    }
  }

  StoreStatistics statistics() {
    Table.Stats table = parts.table.stats();
    CommitQueue commits = parts.commits;
    return new StoreStatistics(
        parts.lookup.hits(),
        parts.lookup.misses(),
        parts.memory.limiter().heapBytes() + parts.pages.weightBytes(),
        table.bufferBytes(),
        table.cacheBytes(),
        table.readerBytes(),
        table.diskBytes() + BodyUsage.reported(parts.bodies.diskBytes()),
        table.rows(),
        tombstones(),
        parts.sweeper.purgedRows(),
        parts.unreadable.keys().size(),
        commits.commits(),
        commits.committedRows(),
        parts.open.size(),
        parts.backpressure.parkedEver(),
        isWritable(),
        parts.learner.stats());
  }

  private long tombstones() {
    int databases = parts.databases.current().databases();
    return IntStream.range(0, databases).mapToLong(parts::tombstones).sum();
  }

  boolean isWritable() {
    return parts.commits.failure() == null
        && !parts.guard.isFull()
        && !parts.writer.isFailing()
        && !parts.backpressure.isStalled();
  }
}
