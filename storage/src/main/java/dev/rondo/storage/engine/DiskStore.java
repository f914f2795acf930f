package dev.rondo.storage.engine;

import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.Stage;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.background.BackgroundBudget;
import dev.rondo.storage.background.BackgroundJob;
import dev.rondo.storage.bodies.BodyDirectory;
import dev.rondo.storage.change.BatchOperation;
import dev.rondo.storage.commit.Backpressure;
import dev.rondo.storage.commit.BatchSink;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.expiry.ExpiryRules;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.pages.PageMiss;
import dev.rondo.storage.pages.TreeDraft;
import dev.rondo.storage.rows.Result;
import dev.rondo.storage.rows.RowOperations;
import dev.rondo.storage.rows.RowSample;
import dev.rondo.storage.rows.SlotDropper;
import dev.rondo.storage.store.BulkReads;
import dev.rondo.storage.store.Compression;
import dev.rondo.storage.store.Draft;
import dev.rondo.storage.store.FlushedRows;
import dev.rondo.storage.store.HintStore;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.PurgedChunk;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.SlotLeaves;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.store.Store.Commit;
import dev.rondo.storage.store.Store.CommitListener;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.store.StoreStatistics;
import dev.rondo.storage.store.StoreTransaction;
import dev.rondo.storage.threads.StoreThreads;
import dev.rondo.storage.writebehind.GrowthThrottle;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The store of a node. This class decides on which thread an operation runs: on the caller's thread
 * if everything is in memory and nothing makes it wait, otherwise on a thread of the store, which
 * commits before the operation completes. {@link RowOperations} does the work.
 */
public final class DiskStore implements Store {
  /**
   * The most keys that are prefetched at once; more rows would evict each other from the CPU cache.
   */
  private static final int MAX_PREFETCHED = 128;

  private final long actor;
  private final StoreParts parts;
  private final RowOperations rows;
  private final StoreThreads threads;
  private final StoreTasks tasks;
  private final Backpressure backpressure;
  private final BackgroundWork background;
  private volatile boolean closed;

  private DiskStore(long actor, StoreParts parts) {
    this.actor = actor;
    this.parts = parts;
    this.rows = parts.rows;
    this.threads = parts.threads;
    this.backpressure = parts.backpressure;
    this.tasks = new StoreTasks(rows, parts.commits, backpressure, threads);
    this.background = new BackgroundWork(parts);
  }

  /**
   * Opens the store in a directory, or creates it.
   *
   * @param clock wall clock time, for expiry
   * @param random creates the actor of a new directory
   * @throws StoreException LOCKED when it is in use, CORRUPT when it is incomplete, corrupt or of a
   *     newer format, IO when it cannot be read
   */
  public static DiskStore open(
      StoreSettings settings,
      InstantSource clock,
      RandomGenerator random,
      ExpiryRules rules,
      OnLoss onLoss) {
    LostFiles lost = new LostFiles(settings.directory(), onLoss);
    StoreResources resources = StoreResources.onDisk(settings, clock, random, lost);
    StoreParts parts = StoreParts.open(settings, resources, rules, sink -> sink);
    try {
      if (lost.needsSalvage()) {
        Salvage.run(parts);
        lost.salvaged();
      }
    } catch (StoreException e) {
      parts.close();
      throw e;
    }
    return start(resources.actor(), parts);
  }

  /** Opens a store on any table, log and threads; the settings' directory is not used. */
  public static DiskStore open(
      StoreSettings settings,
      StoreResources resources,
      ExpiryRules rules,
      UnaryOperator<BatchSink> aroundSink) {
    return start(resources.actor(), StoreParts.open(settings, resources, rules, aroundSink));
  }

  private static DiskStore start(long actor, StoreParts parts) {
    DiskStore store = new DiskStore(actor, parts);
    store.background.start();
    return store;
  }

  @Override
  @SuppressWarnings("NullAway") // done takes null: the checker ignores type arguments
  public void read(Key key, boolean needsElements, Completion<@Nullable Entry> done) {
    if (failsClosed(done)) {
      return;
    }
    StoredRow row;
    try {
      row = rows.readInMemory(key, needsElements, done.borrows(), done.mayReadAgain());
    } catch (RuntimeException | Error e) {
      done.failure(e);
      return;
    }
    if (row == null || !completes(done, row)) {
      done.enters(Stage.DISK);
      threads.execute(tasks.read(key, needsElements, done));
    }
  }

  @SuppressWarnings("NullAway") // done takes null: the checker ignores type arguments
  private static boolean completes(Completion<@Nullable Entry> done, StoredRow row) {
    try {
      done.success(row.entryOrNull());
      return true;
    } catch (PageMiss again) {
      return false;
    }
  }

  @Override
  public @Nullable StoredRow readInMemory(Key key) {
    try {
      return closed || parts.locks.isLocked(key)
          ? null
          : rows.readInMemory(key, true, false, false);
    } catch (StoreException reportedByRead) {
      return null;
    }
  }

  @Override
  public void prefetch(List<Key> keys, boolean withContents) {
    List<Key> first = keys.size() > MAX_PREFETCHED ? keys.subList(0, MAX_PREFETCHED) : keys;
    parts.locks.prefetch(first);
    parts.memory.prefetch(first, parts.databases.current(), withContents);
  }

  @Override
  public <T extends @Nullable Object> void mutate(
      Key key, Mutation<T> mutation, Completion<T> done) {
    long pauseMillis = mutation.mayPause() ? pauseMillis(key) : 0;
    if (pauseMillis > 0) {
      threads.executeAfter(
          pauseMillis, tasks.change(done, () -> rows.mutateAnywhere(key, mutation)));
    } else if (!failsClosed(done)) {
      Mutation.Outcome<T> outcome;
      try {
        boolean borrows = mutation.keepsContents() && done.borrows();
        outcome = mayChangeHere() ? rows.mutateInMemory(key, mutation, borrows) : null;
      } catch (RuntimeException | Error e) {
        done.failure(e);
        return;
      }
      if (outcome != null) {
        done.success(outcome.result());
      } else {
        changeElsewhere(done, () -> rows.mutateAnywhere(key, mutation));
      }
    }
  }

  @Override
  public void chargeLargeReads(LongPredicate pool) {
    parts.lookup.chargeLargeReads(pool);
  }

  @Override
  public boolean holdRead(long bytes) {
    return parts.lookup.holdRead(bytes);
  }

  @Override
  public long pauseMillis(Key key) {
    GrowthThrottle throttle = parts.throttle;
    return throttle.isActive() ? throttle.pauseMillis(parts.databases.physical(key)) : 0;
  }

  @Override
  public <T extends @Nullable Object> void transact(
      Iterable<Key> keys, StoreTransaction<T> work, Completion<T> done) {
    if (failsClosed(done)) {
      return;
    }
    if (keys instanceof Collection<Key> all && all.size() > MAX_KEYS_ON_LOOP) {
      changeElsewhere(done, () -> rows.transactAnywhere(distinct(keys), work));
      return;
    }
    List<Key> named = listOf(keys);
    if (named.size() > 2) {
      prefetch(named, true);
    }
    Result<T> result;
    try {
      result = mayChangeHere() ? rows.transactInMemory(named, work) : null;
    } catch (RuntimeException | Error e) {
      done.failure(e);
      return;
    }
    if (result != null) {
      done.success(result.value());
    } else {
      changeElsewhere(done, () -> rows.transactAnywhere(distinct(named), work));
    }
  }

  private static List<Key> listOf(Iterable<Key> keys) {
    if (keys instanceof List<Key> list) {
      return list;
    }
    List<Key> all = new ArrayList<>();
    keys.forEach(all::add);
    return all;
  }

  private static Set<Key> distinct(Iterable<Key> keys) {
    if (keys instanceof Set<Key> set) {
      return set;
    }
    Set<Key> distinct = new LinkedHashSet<>();
    keys.forEach(distinct::add);
    return distinct;
  }

  @Override
  public <T extends @Nullable Object> void transactExclusively(
      StoreTransaction<T> work, Completion<T> done) {
    if (!failsClosed(done)) {
      StoreThreads.Task task =
          tasks.of(
              done,
              () -> {
                background.makeRoomForFlushes();
                return rows.transactExclusively(work);
              });
      // a flush needs no room, so it waits only for a pause
      if (!backpressure.isPaused() || !backpressure.park(task)) {
        threads.execute(task);
      }
    }
  }

  @Override
  public <T extends @Nullable Object> void execute(Supplier<T> work, Completion<T> done) {
    if (!failsClosed(done)) {
      threads.execute(tasks.of(done, work::get));
    }
  }

  @Override
  public Draft draft(Key key) {
    return new TreeDraft(key, parts.pages, parts.table, parts.databases, parts.guard::requireRoom)
        .begin(parts.writer::writeRemovals);
  }

  @Override
  public void scan(int database, long cursor, int maxRows, Completion<ScanChunk> done) {
    if (failsClosed(done)) {
      return;
    }
    ScanChunk known = rows.scanInMemory(database, cursor, maxRows);
    if (known != null) {
      done.success(known);
    } else {
      threads.execute(tasks.of(done, () -> rows.scan(database, cursor, maxRows)));
    }
  }

  /**
   * Passes about a thousand entries of a database to a reader, on a thread of the store. No key
   * counts as used. Long strings are not loaded, and entries may have expired.
   */
  public void sample(int database, Consumer<Entry> reader, Completion<Done> done) {
    execute(
        () -> {
          RowSample.read(rows, database, size(database), reader);
          return Done.DONE;
        },
        done);
  }

  @Override
  public void scanSlots(
      int firstSlot, int lastSlot, long cursor, int maxRows, Completion<ScanChunk> done) {
    if (!failsClosed(done)) {
      threads.executeScan(
          tasks.of(done, () -> rows.scanSlots(firstSlot, lastSlot, cursor, maxRows)));
    }
  }

  @Override
  public void purgeTombstones(
      int firstSlot,
      int lastSlot,
      long cursor,
      BiPredicate<Key, Entry> mayGo,
      Completion<PurgedChunk> done) {
    if (!failsClosed(done)) {
      parts
          .budget
          .of(BackgroundJob.PURGE)
          .submit(
              threads::executeLong,
              tasks.change(
                  done, () -> parts.tombstonePurger.purge(firstSlot, lastSlot, cursor, mayGo)));
    }
  }

  @Override
  public BackgroundBudget budget() {
    return parts.budget;
  }

  @Override
  public BulkReads bulkReads() {
    return parts.bulkReader;
  }

  @Override
  public void dropSlots(int firstSlot, int lastSlot, Completion<Long> done) {
    if (!failsClosed(done)) {
      BitSet slots = new BitSet();
      slots.set(firstSlot, lastSlot + 1);
      setSettled(slots, 0);
      dropSlots(firstSlot, lastSlot, new SlotDropper.Step(ScanChunk.END, 0), done);
    }
  }

  /** Continues to drop rows, with each step in the queue of the store's threads. */
  private void dropSlots(
      int firstSlot, int lastSlot, SlotDropper.Step before, Completion<Long> done) {
    Completion<SlotDropper.Step> next =
        new Completion<>() {
          @Override
          public void success(SlotDropper.Step step) {
            long dropped = before.dropped() + step.dropped();
            if (step.nextCursor() == ScanChunk.END) {
              done.success(dropped);
            } else {
              SlotDropper.Step so = new SlotDropper.Step(step.nextCursor(), dropped);
              dropSlots(firstSlot, lastSlot, so, done);
            }
          }

          @Override
          public void failure(Throwable cause) {
            done.failure(cause);
          }
        };
    parts
        .budget
        .of(BackgroundJob.PURGE)
        .submit(
            threads::executeScan,
            tasks.of(next, () -> parts.slotDropper.step(firstSlot, lastSlot, before.nextCursor())));
  }

  @Override
  public void leaves(int firstSlot, int lastSlot, Completion<List<SlotLeaves>> done) {
    if (!failsClosed(done)) {
      StoreThreads.Task task = tasks.of(done, () -> parts.leafCounter.leaves(firstSlot, lastSlot));
      if (parts.leaves.areKnown(firstSlot, lastSlot)) {
        threads.execute(task);
      } else {
        threads.executeLong(task); // after a crash, a new holder asks for all its slots at once
      }
    }
  }

  @Override
  public void settle(BitSet slots, long upTo) {
    BitSet later = new BitSet();
    slots.stream().filter(slot -> parts.settled.get(slot) < upTo).forEach(later::set);
    setSettled(later, upTo);
  }

  private void setSettled(BitSet slots, long upTo) {
    if (!slots.isEmpty()) {
      parts.open.append(new BatchOperation.SettleSlots((BitSet) slots.clone(), upTo));
      slots.stream().forEach(slot -> parts.settled.set(slot, upTo));
    }
  }

  @Override
  public long settledUpTo(int slot) {
    return parts.settled.get(slot);
  }

  @Override
  public long settledUpTo() {
    return parts.settled.max();
  }

  @Override
  public boolean isWhole(int firstSlot, int lastSlot) {
    return parts.unreadable.isWhole(firstSlot, lastSlot);
  }

  @Override
  public Map<Long, byte[]> doubts() {
    return parts.meta.doubts();
  }

  @Override
  public void removeDoubt(long id) {
    parts.open.append(new BatchOperation.RemoveDoubt(id));
  }

  @Override
  public List<Key> unreadable() {
    return parts.unreadable.keys();
  }

  /**
   * Whether a change may run on this thread: it need not wait for an exclusive lock, or for room.
   */
  private boolean mayChangeHere() {
    return !rows.isHeldExclusively() && !backpressure.isFull();
  }

  private <T extends @Nullable Object> void changeElsewhere(
      Completion<T> done, StoreTasks.Work<T> anywhere) {
    StoreThreads.Task task = tasks.change(done, anywhere);
    if (!rows.isHeldExclusively() && backpressure.park(task)) {
      parts.commits.commitSoon();
    } else {
      threads.execute(task);
    }
  }

  private boolean failsClosed(Completion<?> done) {
    if (closed) {
      done.failure(StoreException.closed());
    }
    return closed;
  }

  @Override
  public long flushedUpTo(int database) {
    return rows.flushedUpTo(database);
  }

  @Override
  public FlushedRows flushedRows() {
    return parts.retained;
  }

  @Override
  public long size(int database) {
    return rows.size(database);
  }

  @Override
  public void sizes(int database, BitSet slots, Completion<int[]> done) {
    execute(
        () -> parts.slotCounter.sizes(parts.databases.current().physical(database), slots), done);
  }

  @Override
  public long sizeWithExpiry(int database) {
    return rows.sizeWithExpiry(database);
  }

  @Override
  public long tombstones(int database) {
    return parts.tombstones(database);
  }

  @Override
  public long bytes(int database) {
    return rows.bytes(database);
  }

  @Override
  public Commit commit(CommitListener whenCommitted) {
    return parts.commits.commit(whenCommitted);
  }

  @Override
  public boolean isCommitted(Key key) {
    return parts.commits.isCommitted(key);
  }

  @Override
  public long failedCommits() {
    return parts.commits.failures();
  }

  @Override
  public void setFsync(StoreSettings.Fsync fsync) {
    parts.setFsync(fsync);
  }

  @Override
  public boolean mayHaveLostWrites() {
    return parts.lostWrites.isPossible();
  }

  @Override
  public void setRecovered() {
    if (mayHaveLostWrites()) {
      parts.commits.commitAndWait();
      parts.commits.force();
      parts.lostWrites.clear();
    }
  }

  @Override
  public boolean isSynced() {
    return parts.commits.isIdle() && parts.syncer.isSynced();
  }

  @Override
  public void whenSynced(Runnable task) {
    Commit commit =
        parts.commits.commit(failure -> {
          if (failure == null) {
            parts.syncer.whenSynced(task);
          }
        });
    if (commit == Commit.DONE) {
      parts.syncer.whenSynced(task);
    }
  }

  @Override
  public long idleMillis(Key key) {
    return parts.memory.idleTimes().idleMillis(parts.databases.physical(key));
  }

  @Override
  public void setIdleMillis(Key key, long idleMillis) {
    parts.memory.idleTimes().setIdleMillis(parts.databases.physical(key), idleMillis);
  }

  @Override
  public void checkpoint(Path target) {
    checkpoint(target, CheckpointMoment.NOW);
  }

  /**
   * Writes a checkpoint of a point in time that the caller chooses; see {@link #checkpoint(Path)}.
   */
  public void checkpoint(Path target, CheckpointMoment moment) {
    new CheckpointWriter(parts).write(target, moment);
  }

  /** Whether a file of a checkpoint is the same in all later ones that have it. */
  public static boolean neverChanges(String file) {
    return Stream.of(".sst", ".blob", BodyDirectory.ENDING).anyMatch(file::endsWith);
  }

  public Compression compression() {
    return parts.learner;
  }

  /** The writes that other nodes are missing; open as long as the store. */
  public HintStore hints() {
    return parts.hints;
  }

  @Override
  public void upgradeFormat() {
    parts.format.upgrade();
  }

  @Override
  public long actor() {
    return actor;
  }

  @Override
  public StoreStatistics statistics() {
    return background.statistics();
  }

  @Override
  public boolean isWritable() {
    return background.isWritable();
  }

  /** How many reads have waited for the disk since the start. */
  public long diskReads() {
    return parts.lookup.diskReads();
  }

  /** Whether changes that add data are refused because the disk is full. */
  public boolean isDiskFull() {
    return parts.guard.lacksSpace();
  }

  /** Resumes the removal of expired keys, up to a time that may lag behind the store's clock. */
  public void expireUpTo(LongSupplier certainMillis) {
    parts.sweeper.follow(certainMillis);
    parts.retained.follow(certainMillis);
    pauseExpiry(false);
  }

  /** Stops and resumes the removal of expired keys, for the node's start and for tests. */
  public void pauseExpiry(boolean paused) {
    parts.sweeper.pause(paused);
    parts.retained.pause(paused);
  }

  /**
   * Writes a row to the table and drops it from memory; for tests that corrupt the table. No other
   * thread may use the store meanwhile.
   */
  public void unload(Key key) {
    Key physical = parts.databases.physical(key);
    while (parts.memory.isChanged(physical)) {
      parts.writer.writeAll();
    }
    parts.memory.invalidate(physical);
  }

  /** Changes {@link StoreSettings#lentBytes}; rows give memory back within some seconds. */
  public void lend(long bytes) {
    parts.shares.lend(bytes);
  }

  /** The parts, for tests that look inside. */
  StoreParts parts() {
    return parts;
  }

  @Override
  public void close() {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
    }

    parts.close();
  }
}
