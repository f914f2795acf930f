package dev.rondo.server.command.keys;

import dev.rondo.server.command.CommandHarness;
import dev.rondo.storage.Completion;
import dev.rondo.storage.background.BackgroundBudget;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.BulkReads;
import dev.rondo.storage.store.Draft;
import dev.rondo.storage.store.FlushedRows;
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
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A store in memory, so that a test decides how many rows of other databases a scan passes over,
 * and whether chunks come at once or when the test says. Not thread-safe.
 */
final class MemoryStore implements Store, StoreTransaction.Rows {
  /** The rows of each position of the ring. */
  private final NavigableMap<Long, Map<Key, Entry>> rows = new TreeMap<>();

  private final int[] sizes = new int[CommandHarness.DATABASES];
  private final int maxPassedOver;
  private final Queue<Runnable> heldChunks = new ArrayDeque<>();
  private boolean holdsChunks;
  private int chunksRead;

  /**
   * @param maxPassedOver how many rows of other databases a chunk passes over and continues
   */
  MemoryStore(int maxPassedOver) {
    this.maxPassedOver = maxPassedOver;
  }

  static long position(Key key) {
    return ScanChunk.cursorAt(key.slot(), key.hash());
  }

  /** From now on chunks come when {@link #releaseChunk} is called. */
  void holdChunks() {
    holdsChunks = true;
  }

  /** Lets one chunk come; returns whether there was one. */
  boolean releaseChunk() {
    Runnable chunk = heldChunks.poll();
    if (chunk != null) {
      chunk.run();
    }
    return chunk != null;
  }

  int chunksRead() {
    return chunksRead;
  }

  @Override
  public void read(Key key, boolean needsElements, Completion<@Nullable Entry> done) {
    done.success(stored(key, needsElements));
  }

  @Override
  public <T extends @Nullable Object> void mutate(
      Key key, Mutation<T> mutation, Completion<T> done) {
    transact(
        List.of(key),
        view -> {
          T result = view.mutate(key, mutation);
          mutation.applied();
          return result;
        },
        done);
  }

  @Override
  public <T extends @Nullable Object> void transact(
      Iterable<Key> keys, StoreTransaction<T> work, Completion<T> done) {
    T result;
    try {
      result = work.run(this);
      work.applied();
    } catch (RuntimeException e) {
      done.failure(e);
      return;
    }
    done.success(result);
  }

  @Override
  public <T extends @Nullable Object> void transactExclusively(
      StoreTransaction<T> work, Completion<T> done) {
    transact(List.of(), work, done);
  }

  @Override
  public @Nullable Entry read(Key key) {
    return at(key).get(key);
  }

  @Override
  public StoreTransaction.Held hold(Key key) {
    return StoreTransaction.Held.of(read(key));
  }

  /** A row; unloaded if that is enough, so that an undeclared use of its contents fails. */
  private @Nullable Entry stored(Key key, boolean needsElements) {
    Entry entry = read(key);
    return entry == null || needsElements ? entry : entry.unloaded();
  }

  private Map<Key, Entry> at(Key key) {
    return rows.computeIfAbsent(position(key), _ -> new HashMap<>());
  }

  @Override
  public <T extends @Nullable Object> T mutate(Key key, Mutation<T> mutation) {
    Entry stored = read(key);
    Mutation.Outcome<T> outcome = mutation.apply(stored(key, mutation.needsElements()));
    switch (outcome.action()) {
      case KEEP -> {}
      case PUT -> {
        Entry entry = Objects.requireNonNull(outcome.entry());
        at(key)
            .put(
                key,
                entry.isLoaded() ? entry : entry.with(Objects.requireNonNull(stored).elements()));
        sizes[key.database()] += stored == null ? 1 : 0;
      }
      case PURGE -> {
        at(key).remove(key);
        sizes[key.database()] -= stored == null ? 0 : 1;
      }
    }
    return outcome.result();
  }

  @Override
  public void flush(int database, long upTo) {
    rows.values().forEach(some -> some.keySet().removeIf(key -> key.database() == database));
    sizes[database] = 0;
  }

  @Override
  public void flushAndRetain(int database, long upTo, long time, long epoch) {
    throw new UnsupportedOperationException("it retains nothing");
  }

  @Override
  public FlushedRows flushedRows() {
    return NoFlushedRows.INSTANCE;
  }

  @Override
  public void noteFlush(int database, long upTo) {
    throw new UnsupportedOperationException("no test needs it");
  }

  @Override
  public BulkReads bulkReads() {
    throw new UnsupportedOperationException("no test needs it");
  }

  @Override
  public void scanSlots(
      int firstSlot, int lastSlot, long cursor, int maxRows, Completion<ScanChunk> done) {
    throw new UnsupportedOperationException("no test needs it");
  }

  @Override
  public void purgeTombstones(
      int firstSlot,
      int lastSlot,
      long cursor,
      BiPredicate<Key, Entry> mayGo,
      Completion<PurgedChunk> done) {
    throw new UnsupportedOperationException("no test needs it");
  }

  @Override
  public BackgroundBudget budget() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void dropSlots(int firstSlot, int lastSlot, Completion<Long> done) {
    throw new UnsupportedOperationException("no test needs it");
  }

  @Override
  public void leaves(int firstSlot, int lastSlot, Completion<List<SlotLeaves>> done) {
    throw new UnsupportedOperationException("no test needs it");
  }

  @Override
  public void settle(BitSet slots, long upTo) {
    throw new UnsupportedOperationException("no test needs it");
  }

  @Override
  public long settledUpTo(int slot) {
    return 0;
  }

  @Override
  public long settledUpTo() {
    return 0;
  }

  @Override
  public boolean isWhole(int firstSlot, int lastSlot) {
    return true;
  }

  @Override
  public <T extends @Nullable Object> void execute(Supplier<T> work, Completion<T> done) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Draft draft(Key key) {
    throw new UnsupportedOperationException();
  }

  @Override
  public List<Key> unreadable() {
    return List.of();
  }

  @Override
  public long flushedUpTo(int database) {
    return 0;
  }

  @Override
  public void noteOvertakenFlush(int database, long time) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void forgetFlush(int database) {}

  @Override
  public void swap(int one, int other) {
    throw new UnsupportedOperationException("no test needs it");
  }

  @Override
  public void scan(int database, long cursor, int maxRows, Completion<ScanChunk> done) {
    if (holdsChunks) {
      heldChunks.add(() -> done.success(scan(database, cursor, maxRows)));
    } else {
      done.success(scan(database, cursor, maxRows));
    }
  }

  @Override
  public ScanChunk scan(int database, long cursor, int maxRows) {
    chunksRead++;
    List<ScanChunk.Row> chunk = new ArrayList<>();
    int passedOver = 0;
    for (Map.Entry<Long, Map<Key, Entry>> some : rows.tailMap(cursor, true).entrySet()) {
      if (chunk.size() >= maxRows || passedOver > maxPassedOver) {
        return new ScanChunk(some.getKey(), chunk);
      }
      for (Map.Entry<Key, Entry> row : some.getValue().entrySet()) {
        if (row.getKey().database() == database) {
          chunk.add(new ScanChunk.Row(row.getKey(), row.getValue().unloaded()));
        } else {
          passedOver++;
        }
      }
    }
    return new ScanChunk(ScanChunk.END, chunk);
  }

  @Override
  public void sizes(int database, BitSet slots, Completion<int[]> done) {
    throw new UnsupportedOperationException();
  }

  @Override
  public long size(int database) {
    return sizes[database];
  }

  @Override
  public long bytes(int database) {
    throw new UnsupportedOperationException("nobody asks");
  }

  @Override
  public void setIdleMillis(Key key, long idleMillis) {
    throw new UnsupportedOperationException("nobody asks");
  }

  @Override
  public long tombstones(int database) {
    throw new UnsupportedOperationException("nobody asks");
  }

  @Override
  public long sizeWithExpiry(int database) {
    throw new UnsupportedOperationException("nobody asks");
  }

  @Override
  public long idleMillis(Key key) {
    return -1;
  }

  @Override
  public void setFsync(StoreSettings.Fsync fsync) {
    throw new UnsupportedOperationException("there is nothing on disk");
  }

  @Override
  public boolean mayHaveLostWrites() {
    return false;
  }

  @Override
  public void setRecovered() {}

  @Override
  public boolean isSynced() {
    throw new UnsupportedOperationException("there is nothing on disk");
  }

  @Override
  public void whenSynced(Runnable task) {
    throw new UnsupportedOperationException("there is nothing on disk");
  }

  @Override
  public long failedCommits() {
    return 0;
  }

  @Override
  public Commit commit(CommitListener whenCommitted) {
    return Commit.DONE;
  }

  @Override
  public void checkpoint(Path directory) {
    throw new UnsupportedOperationException("there is nothing on disk");
  }

  @Override
  public long actor() {
    return 1;
  }

  @Override
  public StoreStatistics statistics() {
    throw new UnsupportedOperationException("nothing is counted");
  }

  @Override
  public void close() {}

  @Override
  public void addDoubt(long id, byte[] description) {
    throw new UnsupportedOperationException("a single node has no doubts");
  }
}
