package dev.rondo.cluster.placement.ringchange;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.storage.key.Slots;
import java.util.BitSet;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Slots that this node got recently. Earlier writes may still be in flight to it, although enough
 * other replicas have them. Until they have arrived, or became hints that were delivered, this
 * node's copy may be old. Thread-safe.
 */
public final class NewSlots {
  private final LongSupplier nanoClock;
  private final long newNanos;
  private volatile @Nullable Slice current;

  private record Slice(BitSet slots, long untilNanos) {}

  /**
   * @param newNanos how long a slot counts as new
   */
  public NewSlots(LongSupplier nanoClock, long newNanos) {
    this.nanoClock = nanoClock;
    this.newNanos = newNanos;
  }

  /** Another ring is in use. */
  @SuppressWarnings("ReferenceEquality")
  public synchronized void changed(Ring before, Ring after, NodeId self) {
    Slice old = live();
    BitSet slots = old == null ? new BitSet() : (BitSet) old.slots().clone();
    // Writes wait for this while the code is cold. A ring shares equal lists, so few are compared.
    for (int first = 0, end = 1; first < Slots.COUNT; first = end++) {
      List<NodeId> former = before.preferenceList(first);
      List<NodeId> replicas = after.preferenceList(first);
      while (end < Slots.COUNT
          && before.preferenceList(end) == former
          && after.preferenceList(end) == replicas) {
        end++;
      }
      if (replicas.contains(self) && !replicas.equals(former)) {
        slots.set(first, end);
      }
    }
    current = new Slice(slots, nanoClock.getAsLong() + newNanos);
  }

  private @Nullable Slice live() {
    Slice slice = current;
    if (slice != null && nanoClock.getAsLong() - slice.untilNanos() >= 0) {
      current = null;
      return null;
    }
    return slice;
  }

  public boolean contains(int slot) {
    Slice slice = current == null ? null : live();
    return slice != null && slice.slots().get(slot);
  }
}
