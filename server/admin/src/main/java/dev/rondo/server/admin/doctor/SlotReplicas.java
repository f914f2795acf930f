package dev.rondo.server.admin.doctor;

import dev.rondo.cluster.NodeId;
import dev.rondo.server.admin.doctor.Layout.Node;
import java.util.List;
import java.util.Set;

/**
 * The ring, with the live replicas of its slots.
 *
 * @param nodes their ids
 */
public record SlotReplicas(List<String> nodes, List<Run> runs) {

  /**
   * Neighbouring slots with the same replicas.
   *
   * @param replicas positions in {@code nodes}, in the order of the preference list
   * @param spare how many more of them may fail; negative without a quorum
   */
  public record Run(long first, long last, List<Integer> replicas, long live, long spare) {}

  /** The ring that is in use. */
  public static SlotReplicas of(Layout layout) {
    List<NodeId> nodes = layout.nodes().stream().map(Node::id).toList();
    Set<NodeId> live = layout.ids(node -> node.state() != Layout.State.DOWN);
    Quorums quorums = new Quorums(layout);
    return new SlotReplicas(
        nodes.stream().map(NodeId::toString).toList(),
        layout.ranges().stream()
            .map(range ->
                new Run(
                    range.first(),
                    range.last(),
                    range.replicas().stream().map(nodes::indexOf).toList(),
                    range.replicas().stream().filter(live::contains).count(),
                    quorums.spare(range.replicas(), live::contains)))
            .toList());
  }
}
