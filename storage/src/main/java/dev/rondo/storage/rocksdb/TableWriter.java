package dev.rondo.storage.rocksdb;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.log.CommitLog;
import dev.rondo.storage.rocksdb.ChangedRows.Generation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes changed rows into the table, that is RocksDB, on a thread of its own: generation after
 * generation, each in the order of the keys. The files of the log that have the changes of a
 * generation are deleted when RocksDB has forced its rows to disk.
 *
 * <p>A generation that cannot be written is retried until it succeeds. Its rows stay in memory and
 * its changes in the log meanwhile, and changes wait when the memory for them is full.
 */
final class TableWriter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TableWriter.class);

  /** Bytes that RocksDB gets at once. */
  private static final long BATCH_BYTES = 1 << 20;

  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The number of attempts to write a generation when the store closes; the log has it in any case.
   */
  private static final int MAX_TRIES_AT_CLOSE = 3;

  private final RocksFiles files;
  private final CommitLog log;
  private final CommitQueue commits;
  private final OpenBatch open;
  private final StripedLocks locks;
  private final ChangedRows changed;
  private final MetaChanges meta;
  private final RowCounts counts;
  private final EntryCache cache;
  private final RowLookup lookup;
  private final PhysicalDatabases databases;
  private final ExpiryHorizon horizon;
  private final TreePages pages;
  private final TableBatch batch;
  private final TableLimits limits;
  private final Backpressure backpressure;
  private final GrowthThrottle throttle;
  private final Thread thread = new Thread(this::run, "rondo-table");

  /** Held while a generation is written, or what is in the table is copied or deleted. */
  private final ReentrantLock tableLock = new ReentrantLock();

  private final ReentrantLock wakeLock = new ReentrantLock();
  private final Condition wake = wakeLock.newCondition();
  private boolean closing;
  private long countedLogEnd;

  /** The end of the generation that is being written, in the log. */
  private BatchOperation.EndOfFile end = new BatchOperation.EndOfFile();

  private List<RowCounts.Of> countsAtEnd = List.of();
  private volatile boolean failing;
  private volatile boolean isAsked;

  /** Whether rows came from the log when the store opened: it is not to be read repeatedly. */
  private volatile boolean wasRead;

  TableWriter(RocksParts parts, TableLimits limits, Backpressure backpressure) {
    this.files = parts.files();
    this.log = parts.log();
    this.countedLogEnd = log.end();
    this.lookup = parts.lookup();
    this.commits = parts.commits();
    this.open = parts.openBatch();
    this.locks = parts.locks();
    this.changed = parts.changed();
    this.meta = parts.meta();
    this.counts = parts.counts();
    this.cache = parts.cache();
    this.databases = parts.databases();
    this.horizon = parts.horizon();
    this.pages = parts.pages();
    this.batch = new TableBatch(files, parts.pages(), () -> {});
    this.limits = limits;
    this.backpressure = backpressure;
    this.throttle = parts.throttle();
    this.wasRead = !changed.current().isEmpty();
  }

  void start() {
    thread.start();
  }

  /** The log has more records; cheap, called after each commit by one thread at a time. */
  void logged(int records) {
    long logEnd = log.end();
    changed.current().addReplayCost(TableLimits.replayCost(logEnd - countedLogEnd, records));
    countedLogEnd = logEnd;
    if (isDue() && !failing) {
      wake();
    }
  }

  private void wake() {
    wakeLock.lock();
    try {
      wake.signal();
    } finally {
      wakeLock.unlock();
    }
  }

  /** Writes a generation soon, which shows whether the table can be written. */
  void writeSoon() {
    isAsked = true;
    wake();
  }

  /** Whether the last attempt to write a generation has failed. */
  boolean isFailing() {
    return failing;
  }

  /**
   * Whether changes have to wait. A long log does not stop the deletions that a full disk needs.
   */
  boolean isBehind() {
    return limits.isFull(changed) || (!failing && TableLimits.isLogFull(changed));
  }

  private boolean isDue() {
    return changed.ended() != null || wasRead || isAsked || limits.isDue(changed.current());
  }

  private void run() {
    while (awaitDue()) {
      try {
        writeGeneration();
        isAsked = false;
        failing = false;
      } catch (StoreException e) {
        noteFailure(e);
      } catch (RuntimeException | Error e) {
        LOG.error("changed rows could not be written into the table; trying again", e);
        failing = true;
      }
    }
  }

  /** One line for each time the disk begins to fail, not one for each attempt. */
  private void noteFailure(StoreException e) {
    if (failing) {
      LOG.debug("changed rows still cannot be written into the table", e);
    } else {
      LOG.error(
          "changed rows cannot be written into the table; they stay in memory and log. Unless the disk is only full, check it and restart this node",
          e);
    }
    failing = true;
    backpressure.tableFailed(e);
    backpressure.release();
  }

  /** Waits until there is something to do; false when the thread shall end. */
  private boolean awaitDue() {
    wakeLock.lock();
    try {
      // rows from the log wait, too: the rest of the start needs the processors
      long pauseNanos = failing || wasRead ? RETRY_NANOS : 0;
      while (!closing && pauseNanos > 0) {
        pauseNanos = wake.awaitNanos(pauseNanos);
      }
      while (!closing && !isDue()) {
        wake.awaitUninterruptibly();
      }
      return !closing;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      wakeLock.unlock();
    }
  }

  /** Writes everything that was applied before this call; not for event loops. */
  void writeAll() {
    tableLock.lock();
    try {
      if (changed.ended() != null) {
        writeGeneration();
      }
      writeGeneration();
    } finally {
      tableLock.unlock();
    }
  }

  /** Writes all removals of everything that were applied before this call; not for event loops. */
  void writeRemovals() {
    tableLock.lock();
    try {
      if (changed.generations().stream().anyMatch(Generation::replacesTable)) {
        writeAll();
      }
    } finally {
      tableLock.unlock();
    }
  }

  /** Work on the table while no generation is written. */
  interface TableWork<T> {
    T run(TableBatch batch);
  }

  /** Does something with the table of which the log need not know. */
  <T> T change(TableWork<T> work) {
    tableLock.lock();
    try {
      T result = work.run(batch);
      batch.write();
      return result;
    } finally {
      tableLock.unlock();
    }
  }

  /** Writes a copy with everything that was applied before this call. */
  void checkpoint(Path target) {
    tableLock.lock();
    try {
      writeAll();
      files.checkpoint(target);
    } finally {
      tableLock.unlock();
    }
  }

  /** Writes the generation that was ended, or ends the current one and writes that. */
  private void writeGeneration() {
    tableLock.lock();
    try {
      Generation generation = changed.ended();
      if (generation == null) {
        generation = end();
      }
      throttle.begin();
      // in this order: the table must have nothing that the log could lose
      commits.commitAndWait();
      commits.force();
      meta.write();
      write(generation);
      files.flush();
      keepInCache(generation);
      changed.written();
      backpressure.release(); // deleting files may take a second
      log.removeBefore(end.position());
    } finally {
      throttle.end();
      tableLock.unlock();
    }
    wasRead = false;
    backpressure.tableWritten();
  }

  /** Ends the current generation and, at the same place, the file of the log. */
  private Generation end() {
    BatchOperation.EndOfFile endOfFile = new BatchOperation.EndOfFile();
    locks.lockExclusively();
    try {
      open.append(endOfFile);
      end = endOfFile;
      countsAtEnd = counts.all();
      return changed.end();
    } finally {
      locks.unlockExclusively();
    }
  }

  private void write(Generation generation) {
    generation.moved().forEach(this::findInTable);
    batch.begin(generation);
    batch.write(); // also what a failed attempt has left

    for (int slot = 0; slot < Slots.COUNT; slot++) {
      for (ChangedRow row : generation.ordered(slot)) {
        findInTable(row);
        batch.put(row);
        if (batch.sizeBytes() >= BATCH_BYTES) {
          batch.write();
        }
      }
    }
    countsAtEnd.forEach(batch::putCounts);
    batch.write();
  }

  private void findInTable(ChangedRow row) {
    if (!row.knowsTable()) {
      row.replaces(lookup.versionInTable(row.key()));
    }
  }

  /** Moves rows to the cache. Contents that were never read do not displace other rows. */
  private void keepInCache(Generation generation) {
    generation.moveToCache();
    cache.resize(limits.cacheBytes(changed));
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      for (ChangedRow row : generation.inSlot(slot)) {
        StoredRow written = row.row();
        if (written.isIndexed()) {
          horizon.added(written.indexedExpiryMillis());
        }
        keepInCache(generation, row, released(written));
      }
    }
  }

  private void keepInCache(Generation generation, ChangedRow row, StoredRow written) {
    Key key = row.key();
    int stripe = StripedLocks.stripeOf(key);
    locks.lock(stripe);
    try {
      if (written.isAbsent() || changed.current().get(key) != null) {
        cache.remove(key);
      } else if (!generation.isObsolete() && databases.current().logical(key.database()) >= 0) {
        boolean keepsContents = row.wasRead() || cache.hasRoomFor(key, written);
        cache.put(key, keepsContents ? written : written.unloaded(), row.lastUseSecond());
      }
      if (written.entry().elements() instanceof TreeElements tree) {
        if (!(tree.isResident() && cache.fits(key, written))) {
          changed.release(key, collection -> pages.now(key, collection));
        }
        changed.endSharing(key);
      }
    } finally {
      locks.unlock(stripe);
    }
  }

  /** The row without pages that it holds itself, unless it holds all. */
  private static StoredRow released(StoredRow row) {
    return row.entry().elements() instanceof TreeElements tree && !tree.isResident()
        ? new StoredRow(row.entry().with(tree.released()), row.indexedExpiryMillis())
        : row;
  }

  /**
   * Writes the remaining rows if possible, and ends the thread. No change may be appended any more.
   */
  @Override
  public void close() {
    wakeLock.lock();
    try {
      closing = true;
      wake.signal();
    } finally {
      wakeLock.unlock();
    }
    StoreThreads.join(thread);
    writeLast();
    batch.close();
  }

  private void writeLast() {
    List<StoreException> failures = new ArrayList<>();
    while (failures.size() < MAX_TRIES_AT_CLOSE) {
      try {
        writeAll();
        return;
      } catch (StoreException e) {
        failures.add(e);
      }
    }
    LOG.warn(
        "the last changes are in the log alone, and are read from it next time", failures.get(0));
  }
}
