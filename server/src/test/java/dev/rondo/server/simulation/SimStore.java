package dev.rondo.server.simulation;

import dev.rondo.cluster.Scheduler;
import dev.rondo.server.simulation.SimDisk.Change;
import dev.rondo.server.simulation.SimDisk.Contents;
import dev.rondo.storage.Completion;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Draft;
import dev.rondo.storage.store.Hint;
import dev.rondo.storage.store.HintStore;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.ScanPage;
import dev.rondo.storage.store.SlotLeaves;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.store.Store.Commit;
import dev.rondo.storage.store.Store.CommitListener;
import dev.rondo.storage.store.StoreSettings;
import dev.rondo.storage.store.StoreStatistics;
import dev.rondo.storage.store.StoreTransaction;
import dev.rondo.storage.store.VersionHash;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A store during one run of a process: what was applied is in memory and visible at once, what was
 * committed is on the {@link SimDisk}. Some operations, as the seed decides, happen a little later,
 * as if the disk had to be read; those commit before they complete, as the contract demands.
 */
final class SimStore implements Store, HintStore {
  /** Sees each row that changes, before it becomes readable. */
  interface Watcher {
    /** An operation on a row begins; it may change nothing. */
    void begins();

    void put(Key key, @Nullable Entry before, Entry after);
  }

  private static final int MAX_DELAY_MILLIS = 3;

  /** Rows are dropped one by one, which takes long when the disk is busy, one time in so many. */
  private static final int BUSY = 20;

  private static final int MAX_DROP_MILLIS = 400;

  /** A disk takes a second, and a clock may go too fast. */
  private static final long SYNCED_AFTER_MILLIS = 1200;

  private final long actor;
  private final SimDisk disk;
  private final Scheduler scheduler;
  private final RandomGenerator random;
  private final int slowPercent;
  private final Watcher watcher;
  private final Contents contents;
  private final List<Change> uncommitted = new ArrayList<>();

  /** The last hint that was handed out, by target. */
  private final Map<Long, Long> handedOut = new HashMap<>();

  private long lastSequence;
  private boolean hangs;

  /**
   * @param slowPercent how many of a hundred operations complete later
   */
  SimStore(
      long actor,
      SimDisk disk,
      Scheduler scheduler,
      RandomGenerator random,
      int slowPercent,
      Watcher watcher) {
    this.actor = actor;
    this.disk = disk;
    this.scheduler = scheduler;
    this.random = random;
    this.slowPercent = slowPercent;
    this.watcher = watcher;
    this.contents = disk.open();
    for (NavigableMap<Long, Hint> log : contents.hints.values()) {
      lastSequence = log.isEmpty() ? lastSequence : Math.max(lastSequence, log.lastKey());
    }
  }

  /** Runs a task now, or later on a thread of the store. */
  private void sometime(Runnable operation) {
    if (random.nextInt(100) < slowPercent) {
      later(operation);
    } else {
      operation.run();
    }
  }

  private void later(Runnable operation) {
    var unused =
        scheduler.schedule(
            random.nextInt(MAX_DELAY_MILLIS),
            () -> {
              commit();
              operation.run();
            });
  }

  private void apply(@Nullable Key key, Consumer<Contents> effect) {
    effect.accept(contents);
    uncommitted.add(new Change(key, effect));
  }

  // Rows.

  @Override
  @SuppressWarnings("NullAway") // done takes null: the checker ignores type arguments
  public void read(Key key, boolean needsElements, Completion<@Nullable Entry> done) {
    sometime(
        () -> {
          if (isUnreadable(key)) {
            done.failure(StoreException.unreadable(key));
            return;
          }
          try (SimPages pages = new SimPages()) {
            done.success(given(key, needsElements, pages));
          }
        });
  }

  @Override
  public <T extends @Nullable Object> void execute(Supplier<T> work, Completion<T> done) {
    later(
        () -> {
          T result;
          try {
            result = work.get();
          } catch (StoreException e) {
            done.failure(e);
            return;
          }
          done.success(result);
        });
  }

  @Override
  public Draft draft(Key key) {
    return new SimPages();
  }

  private boolean isUnreadable(Key key) {
    Entry stored = contents.rows.get(key);
    return stored != null && stored.isUnreadable();
  }

  @Override
  public List<Key> unreadable() {
    return contents.rows.keySet().stream().filter(this::isUnreadable).toList();
  }

  @Override
  public boolean isWhole(int firstSlot, int lastSlot) {
    return true;
  }

  /** The row; without its contents, sometimes, if they are not needed. */
  private @Nullable Entry given(Key key, boolean needsElements, SimPages pages) {
    Entry stored = contents.rows.get(key);
    return stored == null || needsElements || random.nextBoolean()
        ? pages.lend(stored)
        : stored.unloaded();
  }

  @Override
  public <T extends @Nullable Object> void mutate(
      Key key, Mutation<T> mutation, Completion<T> done) {
    if (random.nextInt(100) < slowPercent) {
      var unused =
          scheduler.schedule(
              random.nextInt(MAX_DELAY_MILLIS), () -> mutate(key, mutation, done, true));
    } else {
      mutate(key, mutation, done, false);
    }
  }

  private <T extends @Nullable Object> void mutate(
      Key key, Mutation<T> mutation, Completion<T> done, boolean commits) {
    T result;
    try {
      result = changed(key, mutation);
    } catch (RuntimeException e) {
      done.failure(e);
      return;
    }
    if (commits) {
      commit();
    }
    done.success(result);
  }

  private <T extends @Nullable Object> T changed(Key key, Mutation<T> mutation) {
    try (SimPages pages = new SimPages()) {
      return changed(key, mutation, pages);
    }
  }

  private <T extends @Nullable Object> T changed(Key key, Mutation<T> mutation, SimPages pages) {
    if (isUnreadable(key) && mutation.needsVersion()) {
      throw StoreException.unreadable(key);
    }
    watcher.begins();
    Mutation.Outcome<T> outcome = mutation.apply(given(key, mutation.needsElements(), pages));
    Entry given = outcome.entry();
    Entry entry =
        given == null
            ? null
            : given.isLoaded()
                ? given.inMemory()
                : given.with(Objects.requireNonNull(contents.rows.get(key)).elements());
    if (outcome.action() == Mutation.Action.PUT && entry != null) {
      if (!entry.isLoaded()) {
        throw new IllegalStateException("a row without its contents is put under " + key);
      }
      watcher.put(key, contents.rows.get(key), entry);
      apply(key, into -> into.rows.put(key, entry));
    } else if (outcome.action() == Mutation.Action.PURGE) {
      apply(key, into -> into.rows.remove(key));
    }
    return outcome.result();
  }

  @Override
  public <T extends @Nullable Object> void transact(
      Iterable<Key> keys, StoreTransaction<T> work, Completion<T> done) {
    sometime(
        () -> {
          T result;
          int before = uncommitted.size();
          Map<Key, @Nullable Entry> replaced = new HashMap<>();
          keys.forEach(key -> replaced.put(key, contents.rows.get(key)));
          try (SimPages pages = new SimPages()) {
            result = work.run(new SimRows(pages));
          } catch (RuntimeException e) {
            uncommitted.subList(before, uncommitted.size()).clear();
            replaced.forEach((key, entry) -> contents.rows.compute(key, (same, changed) -> entry));
            done.failure(e);
            return;
          }
          commit();
          done.success(result);
        });
  }

  /** The rows as a transaction on some keys sees them. */
  private final class SimRows implements StoreTransaction.Rows {
    private final SimPages pages;

    SimRows(SimPages pages) {
      this.pages = pages;
    }

    @Override
    public @Nullable Entry read(Key key) {
      return pages.lend(contents.rows.get(key));
    }

    @Override
    public StoreTransaction.Held hold(Key key) {
      if (isUnreadable(key)) {
        throw StoreException.unreadable(key);
      }
      return SimPages.hold(contents.rows.get(key));
    }

    @Override
    public <T extends @Nullable Object> T mutate(Key key, Mutation<T> mutation) {
      return changed(key, mutation, pages);
    }

    @Override
    public void flush(int database, long upTo) {
      throw unused();
    }

    @Override
    public void swap(int one, int other) {
      throw unused();
    }

    @Override
    public long size(int database) {
      throw unused();
    }

    @Override
    public ScanPage scan(int database, long cursor, int maxRows) {
      throw unused();
    }
  }

  @Override
  public void scan(int database, long cursor, int maxRows, Completion<ScanPage> done) {
    sometime(() -> done.success(page(key -> key.database() == database, cursor, maxRows)));
  }

  @Override
  public void scanSlots(
      int firstSlot, int lastSlot, long cursor, int maxRows, Completion<ScanPage> done) {
    later(() -> done.success(page(inSlots(firstSlot, lastSlot), cursor, maxRows)));
  }

  private static Predicate<Key> inSlots(int firstSlot, int lastSlot) {
    return key -> key.slot() >= firstSlot && key.slot() <= lastSlot;
  }

  @Override
  public void dropSlots(int firstSlot, int lastSlot, Completion<Long> done) {
    boolean isBusy = random.nextInt(BUSY) == 0;
    var unused =
        scheduler.schedule(
            random.nextInt(isBusy ? MAX_DROP_MILLIS : MAX_DELAY_MILLIS),
            () -> {
              List<Key> dropped =
                  contents.rows.keySet().stream().filter(inSlots(firstSlot, lastSlot)).toList();
              dropped.forEach(key -> apply(key, into -> into.rows.remove(key)));
              apply(null, into -> Arrays.fill(into.settled, firstSlot, lastSlot + 1, 0));
              commit();
              done.success((long) dropped.size());
            });
  }

  @Override
  public void leaves(int firstSlot, int lastSlot, Completion<List<SlotLeaves>> done) {
    later(
        () -> {
          Map<Integer, List<Map.Entry<Key, Entry>>> bySlot =
              contents.rows.entrySet().stream()
                  .filter(
                      row -> row.getKey().slot() >= firstSlot && row.getKey().slot() <= lastSlot)
                  .collect(Collectors.groupingBy(row -> row.getKey().slot()));
          List<SlotLeaves> all =
              new ArrayList<>(Collections.nCopies(lastSlot - firstSlot + 1, SlotLeaves.EMPTY));
          bySlot.forEach((slot, rows) -> all.set(slot - firstSlot, leavesOf(rows)));
          done.success(all);
        });
  }

  private static SlotLeaves leavesOf(List<Map.Entry<Key, Entry>> rows) {

    long[] sums = new long[SlotLeaves.COUNT];
    int tombstones = 0;
    for (Map.Entry<Key, Entry> row : rows) {
      sums[SlotLeaves.leafOf(row.getKey())] += VersionHash.of(row.getKey(), row.getValue());
      tombstones += row.getValue().isTombstone() ? 1 : 0;
    }
    return new SlotLeaves(sums, tombstones);
  }

  @Override
  public void settle(BitSet slots, long upTo) {
    int[] each = slots.stream().toArray();
    apply(
        null,
        into -> {
          for (int slot : each) {
            into.settled[slot] = Math.max(into.settled[slot], upTo);
          }
        });
  }

  @Override
  public long settledUpTo(int slot) {
    return contents.settled[slot];
  }

  @Override
  public long settledUpTo() {
    return Arrays.stream(contents.settled).max().orElse(0);
  }

  private ScanPage page(Predicate<Key> wanted, long cursor, int maxRows) {
    List<ScanPage.Row> rows = new ArrayList<>();
    long last = -1;
    for (Map.Entry<Key, Entry> row : contents.rows.entrySet()) {
      Key key = row.getKey();
      long position = ScanPage.cursorAt(key.slot(), key.hash());
      if (position < cursor || !wanted.test(key)) {
        continue;
      }
      if (rows.size() >= maxRows && position != last) {
        return new ScanPage(position, rows);
      }
      rows.add(new ScanPage.Row(key, row.getValue().unloaded()));
      last = position;
    }
    return new ScanPage(ScanPage.END, rows);
  }

  /** What has expired becomes a tombstone. */
  void sweep(long nowMillis) {
    List<Map.Entry<Key, Entry>> expired =
        contents.rows.entrySet().stream()
            .filter(row -> !row.getValue().isTombstone() && row.getValue().isExpired(nowMillis))
            .map(row -> Map.entry(row.getKey(), row.getValue()))
            .toList();
    for (Map.Entry<Key, Entry> row : expired) {
      Entry tombstone = row.getValue().asTombstone();
      apply(row.getKey(), into -> into.rows.put(row.getKey(), tombstone));
    }
    commit();
  }

  /** Changes or removes a row without the node noticing. */
  void alter(Key key, @Nullable Entry entry) {
    apply(
        null,
        into -> {
          if (entry == null) {
            into.rows.remove(key);
          } else {
            into.rows.put(key, entry);
          }
        });
    commit();
  }

  @Nullable Entry row(Key key) {
    return contents.rows.get(key);
  }

  NavigableMap<Key, Entry> rows() {
    return contents.rows;
  }

  // Commits.

  /** Puts what was applied on the disk. */
  void commit() {
    if (!uncommitted.isEmpty()) {
      disk.commit(uncommitted);
      uncommitted.clear();
    }
  }

  @Override
  public Commit commit(CommitListener whenCommitted) {
    if (hangs) {
      return Commit.PENDING;
    }
    commit();
    return Commit.DONE;
  }

  /** From now on, awaited commits never complete. */
  void hang() {
    hangs = true;
  }

  /** The keys of which something is lost if the process ends now. */
  Set<Key> uncommittedKeys() {
    return SimDisk.keysOf(uncommitted);
  }

  // Hints.

  @Override
  public boolean add(long target, Key key, byte @Nullable [] row) {
    long handed = handedOut.getOrDefault(target, 0L);
    boolean known =
        row == null
            && log(target).tailMap(handed, false).values().stream()
                .anyMatch(hint -> hint.row() == null && hint.key().equals(key));
    if (!known) {
      Hint hint = new Hint(++lastSequence, key, row);
      apply(
          key,
          into ->
              into.hints.computeIfAbsent(target, id -> new TreeMap<>()).put(hint.sequence(), hint));
    }
    return true;
  }

  private NavigableMap<Long, Hint> log(long target) {
    NavigableMap<Long, Hint> log = contents.hints.get(target);
    return log == null ? new TreeMap<>() : log;
  }

  @Override
  public void next(
      long target, long afterSequence, int maxHints, int maxBytes, Completion<List<Hint>> done) {
    later(
        () -> {
          List<Hint> page =
              log(target).tailMap(afterSequence, false).values().stream().limit(maxHints).toList();
          if (!page.isEmpty()) {
            handedOut.merge(target, page.get(page.size() - 1).sequence(), Math::max);
          }
          done.success(page);
        });
  }

  @Override
  public void remove(long target, long upToSequence) {
    apply(
        null,
        into -> {
          NavigableMap<Long, Hint> log = into.hints.get(target);
          if (log != null) {
            log.headMap(upToSequence, true).clear();
          }
        });
  }

  @Override
  public void giveUp(long target, long upToSequence) {
    throw new AssertionError("a hint for node " + target + " was refused again and again");
  }

  @Override
  public long count(long target) {
    return log(target).size();
  }

  @Override
  public Set<Long> targets() {
    Set<Long> targets = new TreeSet<>();
    contents.hints.forEach(
        (target, log) -> {
          if (!log.isEmpty()) {
            targets.add(target);
          }
        });
    return targets;
  }

  @Override
  public boolean overflown(long target) {
    return false;
  }

  @Override
  public long dropped(long target) {
    return 0;
  }

  @Override
  public void repaired(long target, long droppedBefore) {
    // nothing is ever dropped
  }

  @Override
  public long actor() {
    return actor;
  }

  // What nodes do not use.

  private static UnsupportedOperationException unused() {
    return new UnsupportedOperationException("not simulated");
  }

  @Override
  public long bytes(long target) {
    throw unused();
  }

  @Override
  public <T extends @Nullable Object> void transactExclusively(
      StoreTransaction<T> work, Completion<T> done) {
    throw unused();
  }

  @Override
  public long flushedUpTo(int database) {
    return contents.flushedUpTo;
  }

  /** Deletes everything up to an event for good. */
  void flush(long upTo) {
    apply(
        null,
        into -> {
          into.rows.clear();
          into.flushedUpTo = upTo;
        });
    commit();
  }

  @Override
  public long size(int database) {
    throw unused();
  }

  @Override
  public long bytes(int database) {
    throw unused();
  }

  @Override
  public void setIdleMillis(Key key, long idleMillis) {
    throw unused();
  }

  @Override
  public long sizeWithExpiry(int database) {
    throw unused();
  }

  @Override
  public boolean isSynced() {
    throw unused();
  }

  @Override
  public void whenSynced(Runnable task) {
    commit();
    var unused = scheduler.schedule(SYNCED_AFTER_MILLIS, task);
  }

  @Override
  public void setFsync(StoreSettings.Fsync fsync) {
    throw unused();
  }

  @Override
  public long idleMillis(Key key) {
    throw unused();
  }

  @Override
  public void checkpoint(Path directory) {
    throw unused();
  }

  @Override
  public StoreStatistics statistics() {
    throw unused();
  }

  @Override
  public void close() {
    commit();
  }
}
