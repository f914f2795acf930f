package dev.rondo.storage.rocksdb;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.log.CommitLog;
import dev.rondo.storage.log.DiskReserve;
import dev.rondo.storage.log.LogFile;
import dev.rondo.storage.store.StoreSettings;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The parts of an open store, wired together. */
final class RocksParts implements CommitQueue.Outcomes, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RocksParts.class);

  /** The part of the cache's memory that is always for pages of large collections. */
  private static final int PAGES_SHARE = 8;

  /** Room on the disk for deletions when it is full: some hundred thousand of them. */
  private static final long RESERVE_BYTES = 32 << 20;

  /**
   * The least room, for a store that uses the disk to its last byte: without any, the first write
   * that does not fit would end its connection instead of being refused.
   */
  private static final long LEAST_RESERVE_BYTES = 4 << 20;

  private final RocksFiles files;
  private final StoreThreads threads;
  private final RowCounts counts = new RowCounts();
  private final MerkleLeaves leaves = new MerkleLeaves();
  private final SettledSlots settled = new SettledSlots();
  private final SlotCounts slotCounts = new SlotCounts();
  private final OpenBatch open = new OpenBatch(counts, slotCounts, leaves);
  private final ExpiryHorizon horizon = new ExpiryHorizon();
  private final StripedLocks locks = new StripedLocks();
  private final TableLimits limits;
  private final ChangedRows changed;
  private final MetaChanges meta;
  private final EntryCache cache;
  private final PhysicalDatabases databases;
  private final CommitLog log;
  private final CommitQueue commits;
  private final LogSyncer syncer;
  private final TableWriter table;
  private final Backpressure backpressure;
  private final GrowthThrottle throttle;
  private final RowLookup lookup;
  private final RowPublisher publisher;
  private final DiskGuard guard;
  private final RowOperations rows;
  private final HintLog hints;
  private final TreePages pages;
  private final PageCache pageCache;
  private final long minPageBytes;
  private final UnreadableRows unreadable;
  private final InstantSource clock;

  /** The map of databases and the counts as they are after what the log has. */
  private volatile DatabaseMap loggedMap;

  private final RowCounts loggedCounts = new RowCounts();

  private RocksParts(
      DataDirectory directory,
      RocksFiles files,
      StoreSettings settings,
      InstantSource clock,
      UnaryOperator<BatchSink> aroundSink) {
    this.files = files;
    this.clock = clock;
    threads = new StoreThreads(settings.readThreads());
    minPageBytes = settings.cacheBytes() / PAGES_SHARE;
    limits = TableLimits.of(settings.cacheBytes() - minPageBytes);
    pageCache = new PageCache(minPageBytes);
    cache = new EntryCache(limits.rowBytes(), clock);
    changed = new ChangedRows(clock);
    meta = new MetaChanges(files);
    databases = new PhysicalDatabases(MetaRows.readDatabases(files, settings.databases()));
    unreadable = new UnreadableRows(databases, new QuarantineFile(directory.path(), clock));
    long opens = prepare();
    pages = new TreePages(files, unreadable, pageCache, opens, this::lookUps);
    lookup = new RowLookup(cache, changed, files, locks, databases, pages, unreadable);
    long logEnd = LogReplay.run(directory.log(), this);
    databases.use(databases.current().resized(settings.databases()));
    loggedMap = databases.current();
    counts.all().forEach(loggedCounts::set);
    slotCounts.begin(counts);
    long reserveBytes =
        Math.max(LEAST_RESERVE_BYTES, Math.min(RESERVE_BYTES, settings.minFreeDiskBytes()));
    DiskReserve reserve = new DiskReserve(directory.path(), reserveBytes);
    log = CommitLog.open(directory.log(), LogFile::onDisk, reserve, logEnd);
    BatchSink sink = aroundSink.apply(new LogSink(log));
    commits = new CommitQueue(open, sink, settings.fsync(), this);
    syncer = new LogSyncer(sink, clock);
    backpressure = new Backpressure(() -> open.isFull() || table().isBehind(), threads);
    throttle = new GrowthThrottle(clock, () -> limits.roomBytes(changed));
    table = new TableWriter(this, limits, backpressure);
    publisher = new RowPublisher(locks, open, changed, cache, databases, unreadable);
    guard = new DiskGuard(settings.minFreeDiskBytes(), () -> freeBytes(directory.path()), reserve);
    rows =
        new RowOperations(
            locks,
            databases,
            lookup,
            publisher,
            counts,
            guard,
            new PageScanner(files, changed, unreadable, slotCounts),
            pages);
    hints = new HintLog(files, meta, open, commits, threads, guard, settings.hintLimits(), opens);
    hints.load();
  }

  /**
   * Reads the metadata, and increments and returns the number of times that the store was opened.
   */
  private long prepare() {
    int format = MetaRows.checkFormat(files);
    MetaRows.readCounts(files, counts);
    MetaRows.readSettled(files, settled);
    MetaRows.takeLeaves(files, leaves);
    long opens = MetaRows.countOpen(files);
    files.flush();
    if (format == DataDirectory.FIRST_FORMAT) {
      MetaRows.estimateBytes(files, counts);
    }
    return opens;
  }

  /**
   * Opens the files, reads the log, and starts committing.
   *
   * @param aroundSink what tests put between the commit queue and the log
   */
  static RocksParts open(
      DataDirectory directory,
      StoreSettings settings,
      InstantSource clock,
      UnaryOperator<BatchSink> aroundSink) {
    RocksFiles files = RocksFiles.open(directory, settings);
    try {
      directory.upgrade();
      RocksParts parts = new RocksParts(directory, files, settings, clock, aroundSink);
      parts.guard.check();
      parts.commits.start();
      parts.table.start();
      return parts;
    } catch (StoreException e) {
      files.close();
      throw e;
    }
  }

  /** Asks by path: a {@code FileStore} needs a list of mounts, which a chroot does not have. */
  private static long freeBytes(Path directory) {
    File disk = directory.toFile();
    if (disk.getTotalSpace() == 0) {
      throw StoreException.io(
          "cannot determine the free disk space",
          new IOException("no disk space is known for " + directory));
    }
    return disk.getUsableSpace();
  }

  /** The log has a batch. */
  @Override
  public void written(OpenBatch.Taken batch, boolean forced) {
    for (BatchOperation operation : batch.operations()) {
      if (operation instanceof BatchOperation.OfMeta ofMeta) {
        meta.add(ofMeta);
        if (operation instanceof BatchOperation.MapDatabases mapped) {
          loggedMap = mapped.map();
        }
      } else if (operation instanceof RowChange change) {
        throttle.grown(change.key(), change.treeGrowthBytes());
      }
    }
    batch.counts().forEach(loggedCounts::set);
    syncer.written(forced);
    table.logged(batch.operations().size());
  }

  /** Rolls back lost changes, the last one first. */
  @Override
  public void lost(List<OpenBatch.Taken> batches) {
    int[] all = StripedLocks.allStripes();
    locks.lockExclusively();
    locks.beginChange(all);
    try {
      for (int i = batches.size() - 1; i >= 0; i--) {
        List<BatchOperation> operations = batches.get(i).operations();
        for (int j = operations.size() - 1; j >= 0; j--) {
          undo(operations.get(j));
        }
      }
      databases.use(loggedMap);
      loggedCounts.all().forEach(counts::set);
      slotCounts.begin(counts);
      cache.clear();
      leaves.forgetAll();
    } finally {
      locks.endChange(all);
      locks.unlockExclusively();
    }
    hints.lost();
  }

  private void undo(BatchOperation operation) {
    if (operation instanceof RowChange change) {
      changed.undo(change);
    } else if (operation instanceof BatchOperation.RemoveEverything removal) {
      ChangedRows.Generation before = removal.before();
      if (before != null) {
        changed.restore(before);
      }
    } else if (operation instanceof BatchOperation.SettleSlots settling) {
      // a value that is too low costs only time
      settling.slots().stream().forEach(slot -> settled.set(slot, 0));
    }
  }

  /** Resumes the parked changes, or fails them. */
  @Override
  public void madeRoom() {
    StoreException cause = commits.failure();
    if (cause == null) {
      backpressure.release();
    } else {
      backpressure.fail(cause);
    }
  }

  /**
   * Gives the cache the memory that changed rows do not need, and pages the memory that no rows
   * need.
   */
  void shareMemory() {
    cache.resize(limits.cacheBytes(changed));
    long unusedBytes = limits.rowBytes() - changed.uncachedBytes() - cache.weightBytes();
    pageCache.resize(minPageBytes + Math.max(0, unusedBytes));
  }

  /** How often a row was looked up. */
  long lookUps() {
    return lookup.hits() + lookup.misses();
  }

  /** Forces the log to disk, unless the disk has failed. */
  void sync() {
    if (commits.failure() == null) {
      syncer.sync(commits::failed);
    }
  }

  LogSyncer syncer() {
    return syncer;
  }

  /** Writes a copy that can be opened as a store of its own. */
  void checkpoint(Path target) {
    try {
      Files.createDirectory(target);
      try {
        table.checkpoint(target.resolve("db"));
      } catch (StoreException e) {
        Files.delete(target);
        throw e;
      }
    } catch (IOException e) {
      throw StoreException.io("cannot create " + target, e);
    }
  }

  RocksFiles files() {
    return files;
  }

  StoreThreads threads() {
    return threads;
  }

  RowCounts counts() {
    return counts;
  }

  SlotCounts slotCounts() {
    return slotCounts;
  }

  MerkleLeaves leaves() {
    return leaves;
  }

  SettledSlots settled() {
    return settled;
  }

  OpenBatch openBatch() {
    return open;
  }

  ChangedRows changed() {
    return changed;
  }

  MetaChanges meta() {
    return meta;
  }

  TableWriter table() {
    return table;
  }

  CommitLog log() {
    return log;
  }

  ExpiryHorizon horizon() {
    return horizon;
  }

  StripedLocks locks() {
    return locks;
  }

  EntryCache cache() {
    return cache;
  }

  PhysicalDatabases databases() {
    return databases;
  }

  CommitQueue commits() {
    return commits;
  }

  Backpressure backpressure() {
    return backpressure;
  }

  GrowthThrottle throttle() {
    return throttle;
  }

  RowLookup lookup() {
    return lookup;
  }

  RowPublisher publisher() {
    return publisher;
  }

  DiskGuard guard() {
    return guard;
  }

  RowOperations rows() {
    return rows;
  }

  HintLog hints() {
    return hints;
  }

  TreePages pages() {
    return pages;
  }

  UnreadableRows unreadable() {
    return unreadable;
  }

  InstantSource clock() {
    return clock;
  }

  /**
   * Writes what is left into the table, or into the log if the disk does not take that, and closes
   * the files. The threads have ended before.
   */
  @Override
  public void close() {
    table.close();
    open.refuseMore();
    commits.close();
    leaveLeaves();
    sync();
    log.close();
    files.close();
  }

  /** Saves the Merkle leaves; those that are not saved are recomputed after the next start. */
  private void leaveLeaves() {
    try {
      MetaRows.leaveLeaves(files, leaves);
      files.flush();
    } catch (StoreException e) {
      LOG.warn("the leaves of slots are not kept for the next start: {}", e.getMessage());
    }
  }
}
