package dev.rondo.storage.rows;

import dev.rondo.storage.change.DatabaseMap;
import dev.rondo.storage.change.StripedLocks;
import dev.rondo.storage.counts.SlotCounts;
import dev.rondo.storage.counts.SlotCounts.Counting;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.table.UnreadableRows;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Counts the rows of slots after a restart, while others read and write: those that scans found
 * empty, and from then on skip, and those whose size is needed.
 */
public final class SlotCounter {
  /** The number of slots that one step counts, in tens of milliseconds. */
  private static final int STEP_SLOTS = 1024;

  /**
   * So few slots are counted together for their sizes that even busy ones rarely change meanwhile.
   */
  private static final int SIZE_SLOTS = 32;

  /** How many rows one call of {@link #sizes} reads, in a fraction of a second. */
  private static final int SIZE_ROWS = 200_000;

  private final SlotCounts slots;
  private final RowScanner scanner;
  private final StripedLocks locks;
  private final UnreadableRows unreadable;

  public SlotCounter(
      SlotCounts slots, RowScanner scanner, StripedLocks locks, UnreadableRows unreadable) {
    this.slots = slots;
    this.scanner = scanner;
    this.locks = locks;
    this.unreadable = unreadable;
  }

  /** Counts some slots; called regularly, by one thread at a time. */
  public void tick() {
    for (int id = 0; id < DatabaseMap.IDS; id++) {
      SlotCounts.OfDatabase database = slots.of(id);
      if (database != null && database.isAnyWanted()) {
        var _ = count(id, database, database.takeWanted(STEP_SLOTS));
      }
    }
  }

  /** See {@link dev.rondo.storage.store.Store#sizes}; for a thread that may wait for the disk. */
  public int[] sizes(int id, BitSet wanted) {
    SlotCounts.OfDatabase database = slots.of(id);
    int[] sizes = new int[Slots.COUNT];
    if (database != null) {
      long rows = 0;
      for (int first = 0; first < Slots.COUNT && rows < SIZE_ROWS; first += SIZE_SLOTS) {
        BitSet step = new BitSet();
        step.set(first, first + SIZE_SLOTS);
        step.and(wanted);
        rows += count(id, database, step);
      }
      Arrays.setAll(sizes, database::size);
    }
    return sizes;
  }

  /** Counts the unknown ones of some slots, and returns how many rows that has read. */
  private synchronized long count(int id, SlotCounts.OfDatabase database, BitSet some) {
    BitSet wanted = new BitSet();
    some.stream().filter(slot -> !database.isKnown(slot)).forEach(wanted::set);
    if (wanted.isEmpty()) {
      return 0;
    }
    long rows = 0;
    Map<Integer, Counting> begun = new TreeMap<>();
    wanted.stream().forEach(slot -> begun.put(slot, database.begin(slot)));
    locks.awaitChanges();
    begun.values().forEach(Counting::changesAreVisible);
    for (int first = wanted.nextSetBit(0); first >= 0; ) {
      int end = wanted.nextClearBit(first);
      long[] counted = new long[end - first];
      rows += countRows(id, first, counted);
      for (int slot = first; slot < end; slot++) {
        if (unreadable.isWhole(slot, slot)) {
          Objects.requireNonNull(begun.get(slot)).finish(counted[slot - first]);
        }
      }
      first = wanted.nextSetBit(end);
    }
    return rows;
  }

  /** Adds up the rows of the slots from {@code first} on, and returns how many it has read. */
  private long countRows(int id, int first, long[] counted) {
    int end = first + counted.length;
    return scanner.scan(
        end - 1,
        false,
        rows -> {
          long read = 0;
          byte[] from = RowKey.firstAt(ScanChunk.cursorAt(first, 0));
          for (boolean more = rows.seek(from); more; more = rows.next()) {
            int slot = ScanChunk.slotOf(rows.position());
            var key = RowKey.database(rows.rowKey()) == id && slot < end ? rows.key() : null;
            if (key != null) {
              counted[slot - first] += SlotCounts.weightOf(rows.version(key).entry());
            }
            read++;
          }
          return read;
        });
  }
}
