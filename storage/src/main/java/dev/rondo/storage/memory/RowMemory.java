package dev.rondo.storage.memory;

import dev.rondo.storage.bodies.BodyRecord;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.change.BatchOperation;
import dev.rondo.storage.change.DatabaseMap;
import dev.rondo.storage.change.PageSources;
import dev.rondo.storage.change.RowChange;
import dev.rondo.storage.change.StripedLocks;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.tree.PageSource;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The rows in memory, by physical key: all that are newer than the table's, and as many others as
 * fit. The package's page describes the life of a row. Thread-safe.
 */
public final class RowMemory {
  /** What a thread that adds a row does at most to make room: less than a millisecond. */
  private static final int FEW_STEPS = 8;

  /** The same for regular work: some ten milliseconds. */
  private static final int MANY_STEPS = 2048;

  /** The memory that a step passes if the cells are small. */
  private static final int MIN_STEP_BYTES = 8 << 10;

  private final InstantSource clock;
  private final long seed;
  private final Budget budget;
  private final Watermark written;
  private final RowEditor editor;

  /** The time of uses, in seconds since 1970. Asking the clock for each would cost too much. */
  private volatile int second;

  // These change with everything locked, except when a generation was written.
  private int lastGeneration;
  private volatile Generation current;
  private volatile @Nullable EndedGeneration ended;

  /** The generations that removals have replaced, until the log has these. Guarded by this. */
  private final List<Generation> removed = new ArrayList<>();

  /**
   * The memory of rows.
   *
   * @param keptBytes what belongs to them
   * @param allBytes that, and what is lent to them
   */
  public record Limits(long keptBytes, long allBytes) {}

  /** A row's place in the expiry index, with its time in milliseconds since 1970. */
  public record Due(long millis, Key key) {}

  /**
   * Creates the memory of a store that has just been opened.
   *
   * @param opens how often that has happened
   * @param seed a random number that clients do not know
   * @param isTableEmpty whether there are no rows on the disk, so that none is looked up there
   */
  public RowMemory(
      Limits limits, InstantSource clock, long opens, long seed, boolean isTableEmpty) {
    this.clock = clock;
    this.seed = seed;
    this.budget = new Budget(limits.keptBytes(), limits.allBytes());
    this.written = new Watermark(opens);
    this.editor = new RowEditor(written);
    this.current = withoutRows(isTableEmpty, false);
    var unused = nowSecond();
  }

  private Generation withoutRows(boolean isComplete, boolean replacesTable) {
    RowTable rows = new RowTable(budget, seed, isComplete);
    return new Generation(
        ++lastGeneration, rows, new RowEvictor(rows, budget, written), replacesTable);
  }

  private Generation after(Generation earlier) {
    return new Generation(++lastGeneration, earlier.rows, earlier.evictor, false);
  }

  /** Reads the clock, also for the uses that follow. */
  private int nowSecond() {
    int now = (int) Math.max(1, clock.millis() / 1000);
    second = now;
    return now;
  }

  // Reading.

  /**
   * A copy of a row; {@link StoredRow#ABSENT} if there is none; null if the table has to be asked.
   *
   * @param needsElements whether the contents are wanted, which counts as a use of the key. They
   *     are missing if only the table has them
   */
  public @Nullable StoredRow get(Key physical, boolean needsElements) {
    return get(physical, needsElements, false);
  }

  /**
   * As the other method.
   *
   * @param borrows whether the entry may be {@linkplain Entry#isBorrowed borrowed}
   */
  public @Nullable StoredRow get(Key physical, boolean needsElements, boolean borrows) {
    return current.rows.get(physical, needsElements, borrows, needsElements ? second : 0);
  }

  /** As {@link #get} with the contents, but the key does not count as used. */
  public @Nullable StoredRow peek(Key physical) {
    return current.rows.get(physical, true, false, 0);
  }

  /** See {@link dev.rondo.storage.store.Store#prefetch}. */
  public void prefetch(List<Key> logical, DatabaseMap map, boolean withContents) {
    RowTable rows = current.rows;
    int[] names = new int[logical.size()];
    for (int i = 0; i < names.length; i++) {
      Key key = logical.get(i);
      names[i] = rows.nameOf(map.physical(key.database()), key);
    }
    rows.prefetcher.prefetch(names, withContents);
  }

  /** A number by which {@link #bodyAt} finds a key's row; several keys may have the same. */
  public int nameOf(Key physical) {
    return current.rows.nameOf(physical);
  }

  /** The body at a position of the body log, with its key; null if it is not in memory. */
  public @Nullable BodyRecord bodyAt(long position, int name) {
    RowTable rows = current.rows;
    List<BodyRecord> found = new ArrayList<>(1);
    rows.visit(
        name,
        (head, index, place) -> {
          Body body = head.row().body();
          boolean isThere = body != null && body.isAt(position);
          byte[] bytes = isThere ? rows.contents.copyCached(head.contents()) : null;
          if (bytes != null) {
            found.add(BodyRecord.of(RowKey.decode(ByteCursor.wrap(head.copyRowKey())), bytes));
          }
          return true;
        });
    return found.isEmpty() ? null : found.get(0);
  }

  /** Whether a row is newer than the table's. */
  public boolean isChanged(Key physical) {
    return Boolean.TRUE.equals(
        current.rows.with(physical, head -> !written.has(head.generation())));
  }

  /** Runs a scan. It must make its cursor of the table inside, and must not take keys' locks. */
  public <T> T scan(Function<ChangedRows, T> scan) {
    return written.whileFixed(() -> scan.apply(new ChangedRows(generations())));
  }

  /** The generations of the present rows, the latest first. */
  private List<Generation> generations() {
    // the current one first: if it is ended meanwhile, it is found twice
    Generation latest = current;
    EndedGeneration earlier = ended;
    return earlier == null
            || earlier.generation().rows != latest.rows
            || written.has(earlier.generation().number)
        ? List.of(latest)
        : List.of(latest, earlier.generation());
  }

  /** Removes the earliest places in the expiry index that the table does not have yet. */
  public List<Due> takeDue(long beforeMillis, int maxPlaces) {
    List<Due> due = new ArrayList<>();
    for (Generation generation : generations()) {
      while (due.size() < maxPlaces) {
        ExpiryQueue.Place place = generation.expiries.take(beforeMillis);
        if (place == null) {
          break;
        }
        generation.rows.visit(
            place.name(),
            (head, index, at) -> {
              if (!head.is(Head.SUPERSEDED | Head.REMOVED)) {
                due.add(new Due(place.millis(), RowKey.decode(ByteCursor.wrap(head.copyRowKey()))));
              }
              return true;
            });
      }
    }
    return due;
  }

  /** How many milliseconds ago a row was used, to about a second; -1 when it is not here. */
  public long idleMillis(Key physical) {
    Integer lastUse = current.rows.with(physical, Head::lastUse);
    return lastUse == null ? -1 : Math.max(0, nowSecond() - lastUse) * 1000L;
  }

  public void setIdleMillis(Key physical, long idleMillis) {
    var unused =
        current.rows.with(
            physical,
            head -> {
              head.lastUse((int) Math.max(0, nowSecond() - idleMillis / 1000));
              return true;
            });
  }

  // Changing; under the key's lock.

  /**
   * Keeps a row that was read from the table and has not changed since, if there is room.
   *
   * @param body the bytes of its body, if that was read
   */
  public void cache(Key physical, StoredRow row, byte @Nullable [] body) {
    Generation generation = current;
    if (!budget.isFarExceeded()) {
      generation.rows.cache(physical, row, body, second);
    }
    generation.evictor.makeRoom(FEW_STEPS);
  }

  /** Makes a change visible, after it was appended to the open batch. */
  public void show(RowChange change) {
    show(change, true);
  }

  /**
   * As the other method.
   *
   * @param knowsTable false if the table's row was not looked up
   */
  public void show(RowChange change, boolean knowsTable) {
    Generation generation = current;
    editor.apply(change, generation, knowsTable, second);
    generation.evictor.makeRoom(FEW_STEPS);
  }

  /**
   * Copies rows from the log into their cells without decoding them; only while the store opens.
   * The sweeper finds them when the table has them.
   *
   * @param values for each key, a short row or a head whose body is in the body log
   */
  public void restore(List<Key> physical, List<ByteCursor> values) {
    Generation generation = current;
    int[] names = new int[physical.size()];
    Arrays.setAll(names, i -> generation.rows.nameOf(physical.get(i)));
    generation.rows.prefetcher.prefetch(names, false);
    for (int i = 0; i < names.length; i++) {
      RowEditor.restore(
          physical.get(i), names[i], Head.Value.of(values.get(i)), generation, second);
    }
  }

  /** Undoes a change that the log does not have; with everything locked, the last change first. */
  public void undo(RowChange change) {
    editor.undo(change, current.rows);
    if (change.wasWritten()) {
      generations().forEach(generation -> generation.trees.remove(change.key()));
    }
  }

  /** Drops a cached row that the table has deleted; a changed one stays. Needs no lock. */
  public void forget(Key physical) {
    RowTable rows = current.rows;
    rows.visit(
        rows.nameOf(physical),
        (head, index, place) -> !head.isOf(physical) || !written.has(head.generation()));
  }

  /** Drops a row of which the table has a newer state; only while no other thread runs. */
  public void readAgain(Key physical) {
    RowTable rows = current.rows;
    int name = rows.nameOf(physical);
    rows.visit(name, (head, index, place) -> !head.isOf(physical));
    current.trees.remove(physical);
    RowIndex index = rows.indexOf(name);
    index.lock();
    try {
      index.isComplete &= current.replacesTable();
    } finally {
      index.unlock();
    }
  }

  /** Removes all rows, in constant time; with everything locked. */
  public synchronized BatchOperation.RemoveEverything.Removed removeEverything() {
    Generation before = current;
    Generation after = withoutRows(true, true);
    after.addReplayCost(before.replayCost()); // the log keeps those changes until then
    removed.add(before);
    current = after;
    return new BatchOperation.RemoveEverything.Removed() {
      @Override
      public void release() {
        synchronized (RowMemory.this) {
          removed.remove(before);
          closeIfUnused(before);
        }
      }

      @Override
      public void restore() {
        undoRemoval(before, after);
      }
    };
  }

  /** The writer may have ended the new generation. It takes no rows before a commit succeeds. */
  private synchronized void undoRemoval(Generation before, Generation after) {
    removed.remove(before);
    EndedGeneration writing = ended;
    if (writing != null && writing.generation().rows == after.rows) {
      ended = new EndedGeneration(before);
      current = after(before);
    } else {
      current = before;
    }
    closeIfUnused(after);
  }

  private synchronized void closeIfUnused(Generation generation) {
    EndedGeneration writing = ended;
    if (current.rows != generation.rows
        && (writing == null || writing.generation().rows != generation.rows)
        && removed.stream().noneMatch(other -> other.rows == generation.rows)) {
      generation.evictor.close();
    }
  }

  // Generations.

  public Generation current() {
    return current;
  }

  /** The generation that is being written to the table, or null. */
  public @Nullable EndedGeneration ended() {
    return ended;
  }

  /** Ends the current generation, with everything locked; the previous one must be written. */
  public synchronized void end() {
    if (ended != null) {
      throw new IllegalStateException("a generation is being written already");
    }
    ended = new EndedGeneration(current);
    current = after(current);
  }

  /**
   * The table has the ended generation, whose rows can be evicted from now on.
   *
   * @param locks are taken for each large value, whose memory is given back
   */
  public void written(StripedLocks locks, PageSources pages) {
    EndedGeneration done = Objects.requireNonNull(ended);
    Generation generation = done.generation();
    written.raise(generation.number);
    done.forgetRemoved();
    for (ChangedRow row : done.withObjects()) {
      int stripe = StripedLocks.stripeOf(row.key());
      locks.lock(stripe);
      try {
        var unused = generation.rows.with(row.key(), head -> release(generation, row, head, pages));
      } finally {
        locks.unlock(stripe);
      }
    }
    synchronized (this) {
      ended = null;
      closeIfUnused(generation);
    }
  }

  /** Lets go of the pages that the table has now, and of contents that are too large to cache. */
  private boolean release(Generation generation, ChangedRow row, Head head, PageSources pages) {
    Contents contents = generation.rows.contents;
    long handle = head.contents();
    Elements present = Contents.isObject(handle) ? contents.elements(handle) : Elements.NONE;
    Generation next = current;
    ReplacedTrees later = head.generation() == next.number ? next.trees.get(row.key()) : null;
    if (later != null && row.elements() instanceof TreeElements stored) {
      next.addWeight(later.sharedBytes); // the row has changed again, and counts fully from now on
      later.sharedBytes = 0;
      if (!stored.isResident() || contents.isTooLarge(stored)) {
        PageSource source = pages.now(row.key(), stored.collection());
        later.release(source);
        if (present instanceof TreeElements tree && tree.collection() == stored.collection()) {
          keepOnlyNewPages(tree, source, row, head);
        }
      }
    } else if (written.has(head.generation())
        && present instanceof TreeElements tree
        && !tree.isResident()) {
      head.contents(contents.replaceByObject(handle, tree.released(), row.name()));
    } else if (contents.isTooLarge(present)) {
      generation.evictor.evictContents(head);
    }
    return true;
  }

  private void keepOnlyNewPages(TreeElements tree, PageSource source, ChangedRow row, Head head) {
    TreeElements lighter = tree.withoutStored(source);
    head.contents(current.rows.contents.replaceByObject(head.contents(), lighter, row.name()));
    current.addWeight(lighter.memoryBytes() - tree.memoryBytes());
  }

  /** The memory of the rows that are newer than the table's, in bytes. */
  public long changedBytes() {
    EndedGeneration earlier = ended;
    return current.weightBytes() + (earlier == null ? 0 : earlier.generation().weightBytes());
  }

  /** Whether a removal of everything is not in the table yet. */
  public boolean replacesTable() {
    return generations().stream().anyMatch(Generation::replacesTable);
  }

  // The budget.

  /** Sets the limits, and frees some of what exceeds them; called regularly, not on event loops. */
  public void resize(Limits limits) {
    var unused = nowSecond();
    budget.resize(limits.keptBytes(), limits.allBytes());
    // a second turn of the hand over a small memory would only find the same changed rows
    int steps = (int) Math.min(MANY_STEPS, budget.bytes() / MIN_STEP_BYTES);
    EndedGeneration writing = ended;
    if (writing != null && writing.generation().rows != current.rows) {
      writing.generation().evictor.makeRoom(steps); // rows that were removed go first
    }
    RowEvictor evictor = current.evictor;
    evictor.tidy(MANY_STEPS / 32);
    evictor.makeRoom(steps);
    budget.trimSpare();
  }

  /** What counts against the limits, in bytes. */
  public long weightBytes() {
    return budget.bytes();
  }

  /** The heap memory of all rows with their index, in bytes. */
  public long heapBytes() {
    return budget.bytes() - (Contents.OBJECT_FACTOR - 1) * current.rows.contents.objectBytes();
  }
}
