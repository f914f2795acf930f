package dev.rondo.server.admin.status;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.node.Node;
import dev.rondo.cluster.request.quorum.Availability;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.storage.key.Slots;

/**
 * What a node can serve at its default consistency levels. A node that can serve some slots counts
 * as serving: all nodes miss the same slots, and taking all of them out would help no client.
 *
 * @param reads whether it can read any keys
 * @param writes whether it can write any keys, if its disk has room
 * @param text one line for an operator
 */
public record Service(boolean reads, boolean writes, String text) {
  public static final Service FULL = new Service(true, true, "serving");
  public static final Service STOPPING = none("this node is stopping");

  /** The service of a member of a cluster. */
  public static Service of(Node node, Level read, Level write) {
    Ring ring = node.ring();
    if (ring == null) {
      return none("this node has no ring yet");
    } else if (node.members().self().hasLeft()) {
      return none("this node has left the cluster");
    }
    int readable = availableSlots(node, ring, read);
    int writable = availableSlots(node, ring, write);
    if (readable == 0) {
      return none("too few replicas are reachable");
    } else if (!node.state().isReady()
        || !knowsEnoughClocks(node, read)
        || (writable > 0 && !knowsEnoughClocks(node, write))) {
      return none("this node waits for the time of the others");
    } else if (node.state().scopeOf(read).awaitsOtherRegions()) {
      return none("this region has restarted, and is catching up with the others");
    } else if (writable == 0) {
      return new Service(true, false, "too few replicas are reachable for writes");
    }
    int missing = Slots.COUNT - Math.min(readable, writable);
    return missing == 0
        ? FULL
        : new Service(
            true, true, "serving, but %d slots have too few reachable replicas".formatted(missing));
  }

  /** A node requests no leases before that. */
  private static boolean knowsEnoughClocks(Node node, Level level) {
    return !node.state().isLeased(level)
        || node.clocks().isComparedFor(node.state().scopeOf(level));
  }

  private static int availableSlots(Node node, Ring ring, Level level) {
    return ring.ranges().stream()
        .filter(
            range -> Availability.suffices(node.state().scopeOf(level), level, range.replicas()))
        .mapToInt(range -> range.last() - range.first() + 1)
        .sum();
  }

  private static Service none(String why) {
    return new Service(false, false, why);
  }
}
