package dev.rondo.cluster.placement.movement;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.StateFile;
import dev.rondo.cluster.ring.SlotRun;
import dev.rondo.cluster.ring.Topology;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Slots that this node gave away and may still have rows of: a hint without contents needs the row.
 * A file stores them until the rows are dropped, in the form of {@link FetchedSlots} with epoch 0.
 * Thread-safe.
 */
final class Leftovers {
  private final NodeId self;
  private final StateFile file;
  private final BitSet slots;

  /** The slots whose rows are being dropped, or have been dropped. */
  @GuardedBy("this")
  private final BitSet dropped = new BitSet();

  Leftovers(NodeId self, StateFile file) {
    this.self = self;
    this.file = file;
    this.slots = FetchedSlots.of(file.load(), 0).slots();
  }

  synchronized void add(List<SlotRun> runs) {
    if (!runs.isEmpty()) {
      for (SlotRun run : runs) {
        slots.set(run.first(), run.last() + 1);
        dropped.clear(run.first(), run.last() + 1); // there may be rows again
      }
      save();
    }
  }

  synchronized boolean isEmpty() {
    return slots.isEmpty();
  }

  /**
   * The slots to drop now, if all slots that this method returned before are dropped; without slots
   * that return to this node. Forgets those that it returned before.
   */
  synchronized List<SlotRun> next(Topology topology) {
    if (!dropped.isEmpty()) {
      slots.andNot(dropped);
      dropped.clear();
      save();
    }
    dropped.or(slots);
    List<SlotRun> runs = new ArrayList<>();
    for (int first = slots.nextSetBit(0); first >= 0; first = slots.nextSetBit(first)) {
      int end = first;
      while (slots.get(end) && !topology.isWritten(end, self)) {
        end++;
      }
      if (end > first) {
        runs.add(new SlotRun(first, end - 1));
      }
      first = end + 1;
    }
    return runs;
  }

  private void save() {
    file.save(new FetchedSlots(0, slots).toBytes());
  }
}
