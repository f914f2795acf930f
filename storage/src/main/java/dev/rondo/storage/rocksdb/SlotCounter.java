package dev.rondo.storage.rocksdb;

import dev.rondo.storage.rocksdb.SlotCounts.Counting;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.store.ScanPage;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Counts the rows of the slots that scans found empty after a restart, while others read and write.
 * From then on scans skip them.
 */
final class SlotCounter {
  /** Slots in a step: some ten milliseconds. */
  private static final int STEP_SLOTS = 1024;

  private final RocksParts parts;

  SlotCounter(RocksParts parts) {
    this.parts = parts;
  }

  /** Counts some slots; called regularly, by one thread at a time. */
  void tick() {
    for (int id = 0; id < DatabaseMap.IDS; id++) {
      SlotCounts.OfDatabase database = parts.slotCounts().of(id);
      if (database != null && database.isAnyWanted()) {
        count(id, database);
      }
    }
  }

  private void count(int id, SlotCounts.OfDatabase database) {
    BitSet wanted = database.takeWanted(STEP_SLOTS);
    Map<Integer, Counting> begun = new TreeMap<>();
    wanted.stream().forEach(slot -> begun.put(slot, database.begin(slot)));
    parts.locks().awaitChanges();
    begun.values().forEach(Counting::changesAreVisible);
    for (int first = wanted.nextSetBit(0); first >= 0; ) {
      int end = wanted.nextClearBit(first);
      int[] counted = countRows(id, first, end);
      for (int slot = first; slot < end; slot++) {
        if (parts.unreadable().isWhole(slot, slot)) {
          Objects.requireNonNull(begun.get(slot)).finish(counted[slot - first]);
        }
      }
      first = wanted.nextSetBit(end);
    }
  }

  /** The number of rows with elements in each slot from one to another, which is not included. */
  private int[] countRows(int id, int first, int end) {
    int[] counted = new int[end - first];
    List<ChangedRows.Generation> changed = parts.changed().generations();
    return parts
        .files()
        .walkUntil(
            parts.files().entries(),
            RowKey.firstAt(ScanPage.cursorAt(end, 0)),
            table -> {
              MergedRows rows = new MergedRows(changed, table, parts.unreadable(), end - 1);
              byte[] from = RowKey.firstAt(ScanPage.cursorAt(first, 0));
              for (boolean more = rows.seek(from); more; more = rows.next()) {
                int slot = ScanPage.slotOf(rows.position());
                var key = RowKey.database(rows.rowKey()) == id && slot < end ? rows.key() : null;
                if (key != null && !rows.version(key).entry().isTombstone()) {
                  counted[slot - first]++;
                }
              }
              return counted;
            });
  }
}
