package dev.rondo.storage.rows;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.change.PhysicalDatabases;
import dev.rondo.storage.change.StripedLocks;
import dev.rondo.storage.counts.MerkleLeaves;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.RowKey;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.SlotLeaves;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Returns the Merkle leaves of slots. Unknown leaves are computed from the rows, a few slots at a
 * time and in limited steps, while others read and write.
 */
public final class LeafCounter {
  private static final int STEP_ROWS = 2048;

  /**
   * How many slots are counted together. They share one wait for writers and one iterator, which
   * cost more than counting a small slot.
   */
  private static final int SLOTS_AT_ONCE = 64;

  private static final byte[] END = {};

  /** How often counting a slot is tried before a slot that changes too fast is left for later. */
  private static final int MAX_ATTEMPTS = 5;

  private final MerkleLeaves leaves;
  private final RowScanner scanner;
  private final StripedLocks locks;
  private final PhysicalDatabases databases;

  public LeafCounter(
      MerkleLeaves leaves, RowScanner scanner, StripedLocks locks, PhysicalDatabases databases) {
    this.leaves = leaves;
    this.scanner = scanner;
    this.locks = locks;
    this.databases = databases;
  }

  /**
   * The leaves of some slots, each at one moment during the call; for a thread that may wait for
   * the disk.
   *
   * @throws StoreException OVERLOADED when a slot cannot be computed now
   */
  public List<SlotLeaves> leaves(int firstSlot, int lastSlot) {
    List<SlotLeaves> all = new ArrayList<>(lastSlot - firstSlot + 1);
    for (int slot = firstSlot; slot <= lastSlot; slot++) {
      SlotLeaves known = leaves.known(slot);
      all.add(known != null ? known : counted(slot, Math.min(lastSlot, slot + SLOTS_AT_ONCE - 1)));
    }
    return all;
  }

  private synchronized SlotLeaves counted(int slot, int lastSlot) {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      SlotLeaves known = leaves.known(slot);
      if (known != null) {
        return known;
      }
      count(slot, lastSlot);
    }
    throw StoreException.overloaded("slot " + slot + " changes too much to be counted");
  }

  private void count(int firstSlot, int lastSlot) {

    // the slots being counted, each with the row key at which its count continues
    Map<MerkleLeaves.Counting, byte[]> open = new LinkedHashMap<>();
    try {
      for (int slot = firstSlot; slot <= lastSlot; slot++) {
        if (leaves.known(slot) == null) {
          open.put(leaves.begin(slot), RowKey.firstAt(ScanChunk.cursorAt(slot, 0)));
        }
      }
      locks.awaitChanges();
      while (!open.isEmpty()) {
        var _ =
            scanner.scan(
                lastSlot,
                true,
                rows -> {
                  open.replaceAll((counting, from) -> step(rows, from, counting));
                  return true;
                });
        open.forEach((counting, from) -> {
          if (from.length == 0) {
            var _ = leaves.finish(counting);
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
    byte[] end = RowKey.firstAt(ScanChunk.cursorAt(counting.slot() + 1, 0));
    int visited = 0;
    for (boolean more = rows.skipTo(from); more; more = rows.next()) {
      byte[] rowKey = rows.rowKey();
      if (Arrays.compareUnsigned(rowKey, end) >= 0) {
        return END;
      }
      if (visited++ == STEP_ROWS) {
        return rowKey;
      }
      // rows of dropped databases do not count
      boolean isInUse = databases.isInUse(RowKey.database(rowKey));
      Key physical = isInUse ? rows.key() : null;
      if (physical != null) {
        counting.visit(rowKey, physical, rows.version(physical));
      }
    }
    return END;
  }
}
