package dev.rondo.cluster.network.peer;

import dev.rondo.cluster.NodeId;
import java.util.ArrayList;
import java.util.List;

/**
 * The nodes that must receive writes of a slot, at one moment.
 *
 * @param replicas the replicas that are read and coordinate writes
 * @param others while the slot moves, its replicas in the ring that is not read; otherwise empty
 * @param othersTakeHints whether a hint is enough for one of the others, because it is not read
 *     before all hints are delivered
 */
public record Placement(List<NodeId> replicas, List<NodeId> others, boolean othersTakeHints) {
  /** The placement of a slot that does not move. */
  public static Placement of(List<NodeId> replicas) {
    return new Placement(replicas, List.of(), false);
  }

  /** Whether a node must receive writes. */
  public boolean contains(NodeId node) {
    return replicas.contains(node) || others.contains(node);
  }

  /** The nodes that must receive writes, except one; the list belongs to the caller. */
  public List<NodeId> without(NodeId node) {
    List<NodeId> nodes = new ArrayList<>(replicas);
    for (NodeId other : others) {
      if (!replicas.contains(other)) {
        nodes.add(other);
      }
    }
    nodes.remove(node);
    return nodes;
  }
}
