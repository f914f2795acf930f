package dev.rondo.cluster.ring;

import dev.rondo.cluster.NodeId;
import dev.rondo.storage.key.Slots;
import java.util.List;
import java.util.Optional;

/**
 * Slots of which a replica moves from one node to another when the ring changes.
 *
 * @param firstSlot the lowest slot
 * @param lastSlot the highest slot, included
 * @param from the node that loses them; empty when there is one replica more than before
 * @param to the node that gets them; empty when there is one replica less
 * @param holders the replicas before the change, the owner first
 */
public record Movement(
    int firstSlot, int lastSlot, Optional<NodeId> from, Optional<NodeId> to, List<NodeId> holders) {
  public Movement {
    if (firstSlot < 0 || lastSlot < firstSlot || lastSlot >= Slots.COUNT) {
      throw new IllegalArgumentException("no slots: " + firstSlot + " to " + lastSlot);
    }
    if (from.isEmpty() && to.isEmpty()) {
      throw new IllegalArgumentException("a movement needs a source or a target");
    }
    holders = List.copyOf(holders);
  }

  /** How many slots move. */
  public int slots() {
    return lastSlot - firstSlot + 1;
  }
}
