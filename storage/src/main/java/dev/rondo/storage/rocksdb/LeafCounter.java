package dev.rondo.storage.rocksdb;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.store.ScanPage;
import dev.rondo.storage.store.SlotLeaves;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Returns the leaves of slots. Unknown ones are computed from the rows, one slot at a time and in
 * limited steps, while others read and write.
 */
final class LeafCounter {
  private static final int STEP_ROWS = 2048;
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
      all.add(known != null ? known : counted(slot));
    }
    return all;
  }

  private synchronized SlotLeaves counted(int slot) {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      SlotLeaves known = parts.leaves().known(slot);
      if (known != null) {
        return known;
      }
      count(slot);
    }
    throw StoreException.overloaded("slot " + slot + " changes too much to be counted");
  }

  private void count(int slot) {
    MerkleLeaves.Counting counting = parts.leaves().begin(slot);
    try {
      parts.locks().awaitChanges();
      byte[] next = RowKey.firstAt(ScanPage.cursorAt(slot, 0));
      while (next.length > 0) {
        byte[] from = next;
        List<ChangedRows.Generation> changed = parts.changed().generations();
        next =
            parts
                .files()
                .walkOnce(
                    parts.files().entries(),
                    rows ->
                        step(
                            new MergedRows(changed, rows, parts.unreadable(), slot),
                            from,
                            counting));
      }
      var unused = parts.leaves().finish(counting);
    } finally {
      parts.leaves().giveUp(counting);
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
