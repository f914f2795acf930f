package dev.rondo.storage.counts;

import dev.rondo.storage.change.DatabaseMap;
import dev.rondo.storage.change.RowChange;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanChunk;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * How many keys each physical database has in each slot. A cluster adds these up, and scans skip
 * slots of which only deleted rows are left: RocksDB steps over the deletion markers ("traces") of
 * deleted rows one by one, and in a cluster they stay as tombstones.
 *
 * <p>Changed together with the open batch. The numbers of a database that had rows when the store
 * opened are unknown at first. {@link SlotCounter} counts the slots that a scan found empty, or
 * whose size is needed. Until then a number is relative: it has the changes since the opening.
 * Thread-safe; no locks.
 */
public final class SlotCounts {
  /**
   * The number of traces that cost about as much to pass as a skip of some slots: for fewer, a scan
   * continues.
   */
  static final int MIN_TRACES = 64;

  private static final int PART_SHIFT = Integer.SIZE - 6;
  private static final long ALL_PARTS = -1L;

  /** The {@linkplain #weightOf weight} of a write intent, above that of any number of keys. */
  private static final long INTENT = 1L << Integer.SIZE;

  private static final int UNKNOWN = 0;

  /** Unknown, and to be counted. */
  private static final int WANTED = 1;

  private static final int KNOWN = 2;

  private final AtomicReferenceArray<@Nullable OfDatabase> databases =
      new AtomicReferenceArray<>(DatabaseMap.IDS);

  /** The slots of one physical database. */
  public static final class OfDatabase {
    /** The sum of the {@linkplain #weightOf weights} of the rows. */
    private final AtomicLongArray live = new AtomicLongArray(Slots.COUNT);

    /** About how many deleted rows may have left a trace. */
    private final AtomicIntegerArray traces = new AtomicIntegerArray(Slots.COUNT);

    /** How often the first number has changed; increased before it. */
    private final AtomicIntegerArray changes = new AtomicIntegerArray(Slots.COUNT);

    /** Whether the first number is known: {@link #UNKNOWN}, {@link #WANTED}, {@link #KNOWN}. */
    private final AtomicIntegerArray states = new AtomicIntegerArray(Slots.COUNT);

    /**
     * A bit for each of the 64 parts of a slot, by the first bits of the hash: whether it may have
     * rows. The first row of an empty slot clears the other bits.
     */
    private final AtomicLongArray parts = new AtomicLongArray(Slots.COUNT);

    private volatile boolean anyWanted;

    private OfDatabase(boolean isEmpty) {
      for (int slot = 0; slot < Slots.COUNT; slot++) {
        states.set(slot, isEmpty ? KNOWN : UNKNOWN);
        parts.set(slot, isEmpty ? 0 : ALL_PARTS);
      }
    }

    private void add(int slot, int hash, long before, long after) {
      changes.incrementAndGet(slot);
      if (after != 0 || before == 0) {
        parts.set(slot, (isEmpty(slot) ? 0 : parts.get(slot)) | 1L << (hash >>> PART_SHIFT));
      }
      live.addAndGet(slot, after - before);
      if (after == 0 && before != 0) {
        traces.incrementAndGet(slot);
      }
    }

    /** The number of keys in a slot; -1 if it is not known, or a write intent may change it. */
    public int size(int slot) {
      long weight = isKnown(slot) ? live.get(slot) : INTENT;
      return weight < INTENT ? (int) weight : -1;
    }

    public boolean isKnown(int slot) {
      return states.get(slot) == KNOWN;
    }

    boolean isEmpty(int slot) {
      return isKnown(slot) && live.get(slot) == 0;
    }

    /** The first slot from one on that may have rows; {@link Slots#COUNT} if there is none. */
    public int firstUsed(int from) {
      int slot = from;
      while (slot < Slots.COUNT && isEmpty(slot)) {
        slot++;
      }
      return slot;
    }

    /**
     * The first position from one on at which the database may have a row.
     *
     * @param from see {@link ScanChunk#cursorAt}
     * @return the position after the last slot if there is none
     */
    public long firstUsedPosition(long from) {
      int slot = ScanChunk.slotOf(from);
      long wanted = ALL_PARTS << ((int) from >>> PART_SHIFT);
      for (; slot < Slots.COUNT; slot++, wanted = ALL_PARTS) {
        long used = isEmpty(slot) ? 0 : parts.get(slot) & wanted;
        if (used != 0) {
          return Math.max(
              from, ScanChunk.cursorAt(slot, Long.numberOfTrailingZeros(used) << PART_SHIFT));
        }
      }
      return ScanChunk.cursorAt(Slots.COUNT, 0);
    }

    /**
     * The next slot after one at which a scan should not continue, but skip to another.
     *
     * @param maxSlots the further used slots after which the run ends, because a chunk is full by
     *     then
     */
    public int endOfRun(int from, int maxSlots) {
      int end = from;
      for (int used = 0; end < Slots.COUNT; used++) {
        long left = 0;
        int next = end + 1;
        while (next < Slots.COUNT && isEmpty(next)) {
          left += traces.get(next++);
        }
        if (left >= MIN_TRACES || used > maxSlots) {
          return end + 1;
        }
        end = next;
      }
      return Slots.COUNT;
    }

    /**
     * A scan has read some slots: those that are unknown, and in which it found nothing, are to be
     * counted.
     *
     * @param end not included
     */
    public void read(int first, int end, List<ScanChunk.Row> found) {
      BitSet used = new BitSet();
      for (ScanChunk.Row row : found) {
        if (weightOf(row.entry()) != 0) {
          used.set(row.key().slot());
        }
      }
      for (int slot = used.nextClearBit(first); slot < end; slot = used.nextClearBit(slot + 1)) {
        if (states.get(slot) == UNKNOWN && states.compareAndSet(slot, UNKNOWN, WANTED)) {
          anyWanted = true;
        }
      }
    }

    /** Whether any slots are to be counted. */
    public boolean isAnyWanted() {
      return anyWanted;
    }

    /** Some slots to count; they are unknown until they were counted, or are wanted again. */
    public BitSet takeWanted(int max) {
      BitSet taken = new BitSet();
      int left = max;
      anyWanted = false;
      for (int slot = 0; slot < Slots.COUNT && !anyWanted; slot++) {
        if (states.get(slot) == WANTED) {
          if (left-- == 0) {
            anyWanted = true;
          } else if (states.compareAndSet(slot, WANTED, UNKNOWN)) {
            taken.set(slot);
          }
        }
      }
      return taken;
    }

    /** Begins to count an unknown slot. */
    public Counting begin(int slot) {
      return new Counting(this, slot);
    }
  }

  /** A slot that is being counted. */
  public static final class Counting {
    private final OfDatabase database;
    private final int slot;
    private final int changes;
    private long live;

    private Counting(OfDatabase database, int slot) {
      this.database = database;
      this.slot = slot;
      this.changes = database.changes.get(slot);
    }

    /** All changes from before the beginning are visible; the rows are visited next. */
    public void changesAreVisible() {
      live = database.live.get(slot);
    }

    /** All rows were visited. If the slot has changed since the beginning, it stays unknown. */
    public void finish(long counted) {
      if (database.changes.get(slot) == changes) {
        // a change is added to this number, whether it comes before or after this line
        database.live.addAndGet(slot, counted - live);
        database.traces.addAndGet(slot, MIN_TRACES);
        database.states.set(slot, KNOWN);
      }
    }
  }

  /**
   * What a row adds to the number of its slot. A tombstone with a write intent counts, because a
   * committed transaction may have created its key.
   */
  public static long weightOf(Entry row) {
    return (row.isTombstone() ? 0 : 1) + (row.hasIntent() ? INTENT : 0);
  }

  /** The slots of a database; null if it never had rows. */
  public @Nullable OfDatabase of(int id) {
    return databases.get(id);
  }

  /** A change was appended to the open batch. */
  public void add(RowChange change) {
    long before = weightOf(change.before().entry());
    long after = weightOf(change.after().entry());
    if (before == after && !change.before().isUnreadable()) {
      return;
    }
    int id = change.key().database();
    OfDatabase database = databases.get(id);
    if (database == null) {
      databases.compareAndSet(id, null, new OfDatabase(true));
      database = databases.get(id);
    }
    if (database != null) {
      database.add(change.key().slot(), change.key().hash(), before, after);
      if (change.before().isUnreadable()) {
        database.parts.set(change.key().slot(), ALL_PARTS);
        database.states.set(change.key().slot(), UNKNOWN); // the row's old count is unknown
      }
    }
  }

  /** A database has no rows any more. */
  public void forget(int id) {
    databases.set(id, null);
  }

  /** Nothing is known of the databases that have rows. */
  public void begin(RowCounts counts) {
    for (int id = 0; id < DatabaseMap.IDS; id++) {
      databases.set(id, counts.rows(id) == 0 ? null : new OfDatabase(false));
    }
  }
}
