package dev.rondo.cluster.placement.ringchange;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.FieldWriter;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.version.HybridClock;
import dev.rondo.storage.version.RowVersion;
import dev.rondo.storage.version.VectorClock;
import java.util.Arrays;
import java.util.BitSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The rows that a node brings to another cluster; the file MERGE of {@code cluster/RING.md}.
 *
 * @param slots those of which it was a replica; must not be changed
 * @param wasSingle whether it was a single node, without a ring
 */
record FormerSlots(BitSet slots, boolean wasSingle) {
  static final FormerSlots NONE = new FormerSlots(new BitSet(), false);

  private static final byte VERSION = 1;
  private static final int HEAD_BYTES = 2;

  /** A single node counts a key's writes from 1, so its numbers are times before February 1970. */
  private static final long MAX_COUNT = HybridClock.ofMillis(1L << 31);

  static FormerSlots ofSingleNode() {
    BitSet all = new BitSet();
    all.set(0, Slots.COUNT);
    return new FormerSlots(all, true);
  }

  /** The former slots, and those that {@code node} has in a ring. */
  FormerSlots and(Ring ring, NodeId node) {
    BitSet more = (BitSet) slots.clone();
    for (Ring.SlotRange range : ring.ranges()) {
      if (range.replicas().contains(node)) {
        more.set(range.first(), range.last() + 1);
      }
    }
    return new FormerSlots(more, false);
  }

  /**
   * Whether a row is one of them. A node without a ring may have rows that a cluster wrote, as in a
   * copied checkpoint. They may have been deleted since.
   *
   * @param self its counter says nothing, because an interrupted handover may have renewed the row
   */
  boolean contains(Key key, RowVersion version, NodeId self) {
    VectorClock writes = version.changes();
    return slots.get(key.slot())
        && (!wasSingle
            || IntStream.range(0, writes.size())
                .allMatch(i -> writes.actor(i) == self.actor() || writes.counter(i) < MAX_COUNT));
  }

  /**
   * @throws IllegalArgumentException if the bytes are malformed
   */
  static FormerSlots decode(byte @Nullable [] saved) {
    if (saved == null) {
      return NONE;
    }
    if (saved.length < HEAD_BYTES || saved[0] != VERSION) {
      throw new IllegalArgumentException("the file MERGE is corrupt, or has an unknown version");
    }
    BitSet slots = BitSet.valueOf(Arrays.copyOfRange(saved, HEAD_BYTES, saved.length));
    return new FormerSlots(slots, saved[1] != 0);
  }

  byte[] encode() {
    return new FieldWriter().u8(VERSION).flag(wasSingle).raw(slots.toByteArray()).done();
  }
}
