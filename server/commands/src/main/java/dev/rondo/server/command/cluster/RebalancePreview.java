package dev.rondo.server.command.cluster;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.Movement;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingChange;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.TokenAllocator;
import dev.rondo.storage.key.Slots;
import java.util.List;
import java.util.Map;

/**
 * The ring that other weights would give, and the data that would move. Changes nothing.
 *
 * @param nodes in the order of ids
 * @param primarySlots how many slots would get another owner
 * @param replicaSlots how many copies of slots would be sent
 */
public record RebalancePreview(List<Share> nodes, int primarySlots, int replicaSlots) {
  /**
   * A node before and after.
   *
   * @param primaryBefore slots it owns
   * @param heldBefore slots it has copies of, those it owns included
   * @param gained slots that had to be sent to it
   * @param lost slots it would not hold any more
   */
  public record Share(
      NodeId node,
      int weightBefore,
      int weightAfter,
      int primaryBefore,
      int primaryAfter,
      int heldBefore,
      int heldAfter,
      int gained,
      int lost) {}

  public RebalancePreview {
    nodes = List.copyOf(nodes);
  }

  /**
   * Computes the ring for other weights with the ring's own allocator.
   *
   * @param self the proposer
   * @param weights the weights that change, 1 to {@link RingNode#MAX_WEIGHT}
   * @throws IllegalArgumentException when a node is not in the ring, or a weight is out of range
   */
  public static RebalancePreview of(NodeId self, Ring ring, Map<NodeId, Integer> weights) {
    TokenAllocator allocator = new TokenAllocator(self);
    Ring after = ring;
    for (Map.Entry<NodeId, Integer> each : weights.entrySet()) {
      RingNode node =
          ring.node(each.getKey())
              .orElseThrow(
                  () -> new IllegalArgumentException("no such node in the ring: " + each.getKey()));
      if (node.weight() != each.getValue()) {
        RingNode changed = new RingNode(node.id(), each.getValue(), node.rack(), node.dataCentre());
        after = allocator.replace(after, node.id(), changed);
      }
    }
    Ring wanted = after;
    RingChange change = RingChange.between(ring, wanted);
    List<Share> shares =
        ring.nodes().stream().map(node -> share(node, ring, wanted, change)).toList();
    return new RebalancePreview(shares, change.primarySlots(), change.replicaSlots());
  }

  private static Share share(RingNode node, Ring before, Ring after, RingChange change) {
    NodeId id = node.id();
    return new Share(
        id,
        node.weight(),
        after.node(id).map(RingNode::weight).orElse(0),
        primary(before, id),
        primary(after, id),
        held(before, id),
        held(after, id),
        change.movements().stream()
            .filter(each -> each.to().filter(id::equals).isPresent())
            .mapToInt(Movement::slots)
            .sum(),
        change.movements().stream()
            .filter(each -> each.from().filter(id::equals).isPresent())
            .mapToInt(Movement::slots)
            .sum());
  }

  private static int primary(Ring ring, NodeId id) {
    int slots = 0;
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      slots += ring.primary(slot).equals(id) ? 1 : 0;
    }
    return slots;
  }

  private static int held(Ring ring, NodeId id) {
    return ring.ranges().stream()
        .filter(range -> range.replicas().contains(id))
        .mapToInt(range -> range.last() - range.first() + 1)
        .sum();
  }
}
