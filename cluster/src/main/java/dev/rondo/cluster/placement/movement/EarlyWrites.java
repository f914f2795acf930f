package dev.rondo.cluster.placement.movement;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.SlotRun;
import dev.rondo.cluster.ring.Topology;
import java.util.BitSet;
import java.util.List;

/**
 * Slots whose rows other nodes wrote to this node by a topology that this node does not have yet.
 * Usually that topology arrives a moment later, and the slots belong to this node. But the plan may
 * be cancelled before this node learns of it, and then no other part would drop the rows. Only in
 * memory: rows that remain after a crash are dropped before the slot is fetched. Thread-safe.
 */
final class EarlyWrites {
  private final NodeId self;

  @GuardedBy("this")
  private final BitSet slots = new BitSet();

  /** The epoch of the newest topology by which they were written. */
  @GuardedBy("this")
  private long epoch;

  EarlyWrites(NodeId self) {
    this.self = self;
  }

  synchronized void add(int slot, long senderEpoch) {
    slots.set(slot);
    epoch = Math.max(epoch, senderEpoch);
  }

  /**
   * The slots that do not belong to this node, once it has the topology; all are forgotten then.
   */
  synchronized List<SlotRun> takeForeignSlots(Topology now) {
    if (slots.isEmpty() || now.epoch() < epoch) {
      return List.of();
    }
    List<SlotRun> runs =
        slots.stream()
            .filter(slot -> !now.isWritten(slot, self))
            .mapToObj(slot -> new SlotRun(slot, slot))
            .toList();
    slots.clear();
    return runs;
  }
}
