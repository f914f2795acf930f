package dev.rondo.server.simulation;

import dev.rondo.cluster.async.Scheduler;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.Completion;
import dev.rondo.storage.background.BackgroundBudget;
import dev.rondo.storage.engine.DiskStore;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.BulkReads;
import dev.rondo.storage.store.Draft;
import dev.rondo.storage.store.FlushedRows;
import dev.rondo.storage.store.HintStore;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.PurgedChunk;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.SlotLeaves;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.store.StoreStatistics;
import dev.rondo.storage.store.StoreTransaction;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A store as its node sees it in a simulation. It shows each change to the {@link History}, and
 * delays some operations, as busy locks and threads do.
 */
final class WatchedStore implements Store {
  /** Sees the changes of rows. */
  interface Watcher {
    /** A mutation begins; it may change nothing. */
    void begins();

    /** The mutation wants to put an entry. Returns what is to run if the store takes it. */
    Runnable puts(Key key, @Nullable Entry before, Entry after);
  }

  private static final int MAX_DELAY_MILLIS = 3;

  /** Rows are dropped one by one, which takes long when the disk is busy, one time in so many. */
  private static final int BUSY = 20;

  private static final int MAX_DROP_MILLIS = 400;

  private final DiskStore real;
  private final SimDisk disk;
  private final Simulation simulation;
  private final Scheduler scheduler;
  private final RandomGenerator random;
  private final int slowPercent;
  private final Watcher watcher;

  /** What the last attempt of a mutation has put; the store may discard it and try again. */
  private final List<Runnable> attempted = new ArrayList<>();

  private boolean hangs;

  /**
   * @param slowPercent how many of a hundred operations begin later
   */
  WatchedStore(
      StoreProbe opened,
      SimDisk disk,
      Simulation simulation,
      Scheduler scheduler,
      int slowPercent,
      Watcher watcher) {
    this.real = opened.store();
    this.disk = disk;
    this.scheduler = scheduler;
    this.simulation = simulation;
    this.random = simulation.newRandom();
    this.slowPercent = slowPercent;
    this.watcher = watcher;
    // the completion of a thread's mutation may wait for a commit, and its row is visible meanwhile
    opened.threads().afterTask(this::confirm);
  }

  private void sometime(Runnable operation) {
    if (random.nextInt(100) < slowPercent) {
      var _ = scheduler.schedule(random.nextInt(MAX_DELAY_MILLIS), operation);
    } else {
      operation.run();
    }
  }

  // Changes.

  @Override
  public <T extends @Nullable Object> void mutate(
      Key key, Mutation<T> mutation, Completion<T> done) {
    Completion<T> confirming =
        new Completion<>() {
          @Override
          public void success(T result) {
            confirm();
            done.success(result);
          }

          @Override
          public void failure(Throwable cause) {
            attempted.clear();
            done.failure(cause);
          }
        };
    sometime(() -> {
      real.mutate(key, new Watched<>(key, mutation), loud(confirming));
      attempted.clear(); // unless it has completed, a thread tries again
    });
  }

  @Override
  public <T extends @Nullable Object> void transact(
      Iterable<Key> keys, StoreTransaction<T> work, Completion<T> done) {
    sometime(() -> real.transact(keys, watched(work), loud(done)));
  }

  @Override
  public <T extends @Nullable Object> void transactExclusively(
      StoreTransaction<T> work, Completion<T> done) {
    real.transactExclusively(watched(work), loud(done));
  }

  private <T extends @Nullable Object> StoreTransaction<T> watched(StoreTransaction<T> work) {
    return new StoreTransaction<>() {
      @Override
      public void applied() {
        work.applied();
      }

      @Override
      public void discarded() {
        work.discarded();
      }

      @Override
      public T run(Rows rows) {
        List<Runnable> all = new ArrayList<>();
        T result =
            work.run(
                Proxies.passingOn(
                    StoreTransaction.Rows.class,
                    rows,
                    arguments -> {
                      Key key = (Key) arguments[0];
                      Object its = rows.mutate(key, new Watched<>(key, (Mutation<?>) arguments[1]));
                      all.addAll(attempted);
                      attempted.clear();
                      return its;
                    },
                    "mutate"));
        all.forEach(Runnable::run);
        return result;
      }
    };
  }

  private final class Watched<T extends @Nullable Object> implements Mutation<T> {
    private final Key key;
    private final Mutation<T> mutation;

    Watched(Key key, Mutation<T> mutation) {
      this.key = key;
      this.mutation = mutation;
    }

    @Override
    public Outcome<T> apply(@Nullable Entry stored) {
      attempted.clear();
      watcher.begins();
      Outcome<T> outcome = mutation.apply(stored);
      if (outcome.action() != Action.KEEP) {
        disk.willGet(key);
      }
      if (outcome.entry() != null) {
        attempted.add(watcher.puts(key, stored, outcome.entry()));
      }
      return outcome;
    }

    @Override
    public void applied() {
      mutation.applied();
    }

    @Override
    public boolean needsElements() {
      return mutation.needsElements();
    }

    @Override
    public boolean needsVersion() {
      return mutation.needsVersion();
    }

    @Override
    public boolean mayPause() {
      return mutation.mayPause();
    }
  }

  private void confirm() {
    attempted.forEach(Runnable::run);
    attempted.clear();
  }

  @Override
  public void purgeTombstones(
      int firstSlot,
      int lastSlot,
      long cursor,
      BiPredicate<Key, Entry> mayGo,
      Completion<PurgedChunk> done) {
    sometime(() -> real.purgeTombstones(firstSlot, lastSlot, cursor, mayGo, loud(done)));
  }

  @Override
  public void dropSlots(int firstSlot, int lastSlot, Completion<Long> done) {
    boolean isBusy = random.nextInt(BUSY) == 0;
    var _ =
        scheduler.schedule(
            isBusy ? random.nextInt(MAX_DROP_MILLIS) : 0,
            () -> real.dropSlots(firstSlot, lastSlot, loud(done)));
  }

  /** The store's hints. */
  HintStore hints() {
    HintStore hints = real.hints();
    HintStore patient =
        Proxies.passingOn(
            HintStore.class,
            hints,
            arguments -> {
              if (!arguments[1].equals(Long.MAX_VALUE)) { // all: those of an old copy
                throw new AssertionError(
                    "a hint for node " + arguments[0] + " was refused again and again");
              }
              hints.giveUp((Long) arguments[0], Long.MAX_VALUE);
              return null;
            },
            "giveUp");
    return Proxies.passingOn(
        HintStore.class,
        patient,
        arguments -> addHint((Long) arguments[0], (Key) arguments[1], (byte[]) arguments[2]),
        "add");
  }

  private boolean addHint(long target, Key key, byte @Nullable [] row) {
    long before = real.hints().count(target);
    boolean isKept = real.hints().add(target, key, row);
    if (real.hints().count(target) > before) {
      disk.willGet(key);
    }
    return isKept;
  }

  // Commits.

  /** From now on, the commits that the node waits for never end. */
  void hang() {
    hangs = true;
  }

  @Override
  public boolean isCommitted(Key key) {
    return real.isCommitted(key);
  }

  @Override
  public long failedCommits() {
    return real.failedCommits();
  }

  @Override
  public Commit commit(CommitListener whenCommitted) {
    return hangs
        ? Commit.PENDING
        : real.commit(failure -> loudly(() -> whenCommitted.committed(failure)));
  }

  /** Commits, and then lets something leave the process; also while the node's commits hang. */
  void afterCommit(Runnable leaving) {
    if (real.commit(_ -> loudly(leaving)) == Commit.DONE) {
      leaving.run();
    }
  }

  @Override
  public void whenSynced(Runnable task) {
    real.whenSynced(() -> loudly(task));
  }

  /** The store would only log what its listeners throw; that has to end the simulation. */
  private void loudly(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      fail(e);
    }
  }

  private void fail(Throwable cause) {
    var _ =
        simulation.after(
            0,
            "failure",
            () -> {
              throw new AssertionError(cause.getMessage(), cause);
            });
  }

  private <T extends @Nullable Object> Completion<T> loud(Completion<T> done) {
    return new Completion<>() {
      @Override
      public void success(T result) {
        loudly(() -> done.success(result));
      }

      @Override
      public boolean isAbandoned() {
        return done.isAbandoned();
      }

      @Override
      public void failure(Throwable cause) {
        if (cause instanceof Error) {
          fail(cause);
        } else {
          loudly(() -> done.failure(cause));
        }
      }
    };
  }

  // Reads.

  @Override
  public void read(Key key, boolean needsElements, Completion<@Nullable Entry> done) {
    sometime(() -> real.read(key, needsElements, loud(done)));
  }

  @Override
  public @Nullable StoredRow readInMemory(Key key) {
    return random.nextInt(100) < slowPercent ? null : real.readInMemory(key);
  }

  @Override
  public <T extends @Nullable Object> void execute(Supplier<T> work, Completion<T> done) {
    real.execute(work, loud(done));
  }

  @Override
  public void scan(int database, long cursor, int maxRows, Completion<ScanChunk> done) {
    real.scan(database, cursor, maxRows, loud(done));
  }

  @Override
  public BackgroundBudget budget() {
    return real.budget();
  }

  @Override
  public BulkReads bulkReads() {
    return real.bulkReads();
  }

  @Override
  public void scanSlots(
      int firstSlot, int lastSlot, long cursor, int maxRows, Completion<ScanChunk> done) {
    real.scanSlots(firstSlot, lastSlot, cursor, maxRows, loud(done));
  }

  @Override
  public void leaves(int firstSlot, int lastSlot, Completion<List<SlotLeaves>> done) {
    real.leaves(firstSlot, lastSlot, loud(done));
  }

  // What is passed on as it is.

  @Override
  public Draft draft(Key key) {
    return real.draft(key);
  }

  @Override
  public List<Key> unreadable() {
    return real.unreadable();
  }

  @Override
  public boolean isWhole(int firstSlot, int lastSlot) {
    return real.isWhole(firstSlot, lastSlot);
  }

  @Override
  public void settle(BitSet slots, long upTo) {
    real.settle(slots, upTo);
  }

  @Override
  public long settledUpTo(int slot) {
    return real.settledUpTo(slot);
  }

  @Override
  public long settledUpTo() {
    return real.settledUpTo();
  }

  @Override
  public long flushedUpTo(int database) {
    return real.flushedUpTo(database);
  }

  @Override
  public FlushedRows flushedRows() {
    return real.flushedRows();
  }

  @Override
  public void sizes(int database, BitSet slots, Completion<int[]> done) {
    real.sizes(database, slots, done);
  }

  @Override
  public long size(int database) {
    return real.size(database);
  }

  @Override
  public long tombstones(int database) {
    return real.tombstones(database);
  }

  @Override
  public long sizeWithExpiry(int database) {
    return real.sizeWithExpiry(database);
  }

  @Override
  public long bytes(int database) {
    return real.bytes(database);
  }

  @Override
  public boolean mayHaveLostWrites() {
    return real.mayHaveLostWrites();
  }

  @Override
  public void setRecovered() {
    real.setRecovered();
  }

  @Override
  public boolean isSynced() {
    return real.isSynced();
  }

  @Override
  public void setFsync(StoreSettings.Fsync fsync) {
    real.setFsync(fsync);
  }

  @Override
  public long idleMillis(Key key) {
    return real.idleMillis(key);
  }

  @Override
  public void setIdleMillis(Key key, long idleMillis) {
    real.setIdleMillis(key, idleMillis);
  }

  @Override
  public long pauseMillis(Key key) {
    return real.pauseMillis(key);
  }

  @Override
  public void checkpoint(Path directory) {
    real.checkpoint(directory);
  }

  @Override
  public Map<Long, byte[]> doubts() {
    return real.doubts();
  }

  @Override
  public void removeDoubt(long id) {
    real.removeDoubt(id);
  }

  @Override
  public void upgradeFormat() {
    real.upgradeFormat();
  }

  @Override
  public long actor() {
    return real.actor();
  }

  @Override
  public StoreStatistics statistics() {
    return real.statistics();
  }

  @Override
  public void close() {
    real.close();
  }
}
