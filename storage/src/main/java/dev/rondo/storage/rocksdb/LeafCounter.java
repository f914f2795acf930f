package dev.rondo.storage.rocksdb;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.store.ScanPage;
import dev.rondo.storage.store.SlotLeaves;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Returns the leaves of slots. Unknown ones are computed from the rows, a few slots at a time and
 * in limited steps, while others read and write.
 */
final class LeafCounter {
  private static final int STEP_ROWS = 2048;

  /** Slots that share one wait for writers and one iterator, which cost more than a small slot. */
  private static final int SLOTS_AT_ONCE = 64;

  private static final byte[] END = {};

  /** After so many attempts, a slot that changes too fast is left for later. */
  private static final int MAX_ATTEMPTS = 5;

  private final RocksParts parts;

  LeafCounter(RocksParts parts) {
    this.parts = parts;
  }

  /**
   * The leaves of some slots, each at one moment during the call; for a thread that may wait for
   * the disk.
   *
   * @throws StoreException OVERLOADED when a slot cannot be computed now
   */
  List<SlotLeaves> leaves(int firstSlot, int lastSlot) {
    List<SlotLeaves> all = new ArrayList<>(lastSlot - firstSlot + 1);
    for (int slot = firstSlot; slot <= lastSlot; slot++) {
      SlotLeaves known = parts.leaves().known(slot);
      all.add(known != null ? known : counted(slot, Math.min(lastSlot, slot + SLOTS_AT_ONCE - 1)));
    }
    return all;
  }

  private synchronized SlotLeaves counted(int slot, int lastSlot) {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      SlotLeaves known = parts.leaves().known(slot);
      if (known != null) {
        return known;
      }
      count(slot, lastSlot);
    }
    throw StoreException.overloaded("slot " + slot + " changes too much to be counted");
  }

  private void count(int firstSlot, int lastSlot) {
    MerkleLeaves leaves = parts.leaves();
    // each with the row key at which it continues
    Map<MerkleLeaves.Counting, byte[]> open = new LinkedHashMap<>();
    try {
      for (int slot = firstSlot; slot <= lastSlot; slot++) {
        if (leaves.known(slot) == null) {
          open.put(leaves.begin(slot), RowKey.firstAt(ScanPage.cursorAt(slot, 0)));
        }
      }
      parts.locks().awaitChanges();
      while (!open.isEmpty()) {
        List<ChangedRows.Generation> changed = parts.changed().generations();
        var unused =
            parts
                .files()
                .walkOnce(
                    parts.files().entries(),
                    rows -> {
                      open.replaceAll(
                          (counting, from) ->
                              step(
                                  new MergedRows(
                                      changed, rows, parts.unreadable(), counting.slot()),
                                  from,
                                  counting));
                      return true;
                    });
        open.forEach(
            (counting, from) -> {
              if (from.length == 0) {
                var unusedResult = leaves.finish(counting);
              }
            });
        open.values().removeIf(from -> from.length == 0);
      }
    } finally {
      open.keySet().forEach(leaves::giveUp);
    }
  }

  /** Reads some rows; returns where to continue, {@link #END} at the end of the slot. */
  private byte[] step(MergedRows rows, byte[] from, MerkleLeaves.Counting counting) {
    byte[] end = RowKey.firstAt(ScanPage.cursorAt(counting.slot() + 1, 0));
    int visited = 0;
    for (boolean more = rows.seek(from); more; more = rows.next()) {
      byte[] rowKey = rows.rowKey();
      if (Arrays.compareUnsigned(rowKey, end) >= 0) {
        return END;
      }
      if (visited++ == STEP_ROWS) {
        return rowKey;
      }
      // rows of dropped databases do not count
      boolean isInUse = parts.databases().current().logical(RowKey.database(rowKey)) >= 0;
      Key physical = isInUse ? rows.key() : null;
      if (physical != null) {
        counting.visit(rowKey, physical, rows.version(physical));
      }
    }
    return END;
  }
}
