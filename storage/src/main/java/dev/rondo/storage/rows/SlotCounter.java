package dev.rondo.storage.rows;

import dev.rondo.storage.change.DatabaseMap;
import dev.rondo.storage.change.StripedLocks;
import dev.rondo.storage.counts.SlotCounts;
import dev.rondo.storage.counts.SlotCounts.Counting;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.table.UnreadableRows;
import java.util.BitSet;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Counts the rows of the slots that scans found empty after a restart, while others read and write.
 * From then on scans skip them.
 */
public final class SlotCounter {
  /** The number of slots that one step counts, in tens of milliseconds. */
  private static final int STEP_SLOTS = 1024;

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
        count(id, database);
      }
    }
  }

  private void count(int id, SlotCounts.OfDatabase database) {
    BitSet wanted = database.takeWanted(STEP_SLOTS);
    Map<Integer, Counting> begun = new TreeMap<>();
    wanted.stream().forEach(slot -> begun.put(slot, database.begin(slot)));
    locks.awaitChanges();
    begun.values().forEach(Counting::changesAreVisible);
    for (int first = wanted.nextSetBit(0); first >= 0; ) {
      int end = wanted.nextClearBit(first);
      int[] counted = countRows(id, first, end);
      for (int slot = first; slot < end; slot++) {
        if (unreadable.isWhole(slot, slot)) {
          Objects.requireNonNull(begun.get(slot)).finish(counted[slot - first]);
        }
      }
      first = wanted.nextSetBit(end);
    }
  }

  /** Counts the rows with elements in each slot from {@code first} to {@code end}, exclusive. */
  private int[] countRows(int id, int first, int end) {
    int[] counted = new int[end - first];
    return scanner.scan(
        end - 1,
        false,
        rows -> {
          byte[] from = RowKey.firstAt(ScanChunk.cursorAt(first, 0));
          for (boolean more = rows.seek(from); more; more = rows.next()) {
            int slot = ScanChunk.slotOf(rows.position());
            var key = RowKey.database(rows.rowKey()) == id && slot < end ? rows.key() : null;
            if (key != null && !rows.version(key).entry().isTombstone()) {
              counted[slot - first]++;
            }
          }
          return counted;
        });
  }
}
