package dev.rondo.server.admin.autopilot;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.placement.ringchange.PlanRefusedException;
import dev.rondo.server.admin.doctor.Layout;
import dev.rondo.server.admin.doctor.Layout.Node;
import dev.rondo.server.admin.doctor.Layout.State;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a node that waits to join take the place of the lost node of its name. The keeper of the
 * ring does that. For one thread.
 */
public final class Replacements {
  private static final Logger LOG = LoggerFactory.getLogger(Replacements.class);

  /**
   * How many calls in a row must find a pair: a suspicion may be refuted, and a plan may be in its
   * last phase.
   */
  static final int PATIENCE = 5;

  private record Pair(NodeId lost, NodeId fresh) {}

  private final BiConsumer<NodeId, NodeId> replace;
  private final Consumer<NodeId> forget;
  private final Map<Pair, Integer> found = new HashMap<>();

  /**
   * @param replace takes the lost node and the new one; may throw {@link PlanRefusedException}
   */
  public Replacements(BiConsumer<NodeId, NodeId> replace, Consumer<NodeId> forget) {
    this.replace = replace;
    this.forget = forget;
  }

  /** To be called once a second. */
  public void tick(Layout layout) {
    List<Pair> pairs =
        layout.isKeeper()
            ? layout.nodes().stream().flatMap(node -> successorOf(node, layout).stream()).toList()
            : List.of();
    found.keySet().retainAll(pairs);
    for (Pair pair : pairs) {
      if (found.merge(pair, 1, Integer::sum) >= PATIENCE) {
        act(pair, layout);
      }
    }
  }

  private static Optional<Pair> successorOf(Node lost, Layout layout) {
    if (lost.state() != State.DOWN || lost.name().isEmpty() || hasOnlyCopies(lost, layout)) {
      return Optional.empty();
    }
    List<Node> namesakes =
        layout.nodes().stream()
            .filter(node ->
                node.canBeAsked()
                    && node.name().equals(lost.name())
                    && node.dataCentre().equals(lost.dataCentre()))
            .toList();
    // several live ones have their name from a copied config file
    return namesakes.size() == 1
        ? Optional.of(new Pair(lost.id(), namesakes.getFirst().id()))
        : Optional.empty();
  }

  /** A lost node with only copies is left to an operator: its disk may only be unmounted. */
  private static boolean hasOnlyCopies(Node node, Layout layout) {
    return layout.ranges().stream().anyMatch(range -> range.replicas().equals(List.of(node.id())));
  }

  private void act(Pair pair, Layout layout) {
    Layout.Change change = layout.change();
    if (change == null && !layout.isPlaced(pair.lost())) {
      forget.accept(pair.lost()); // the node was lost before it had joined
    } else if (change == null || change.participants().contains(pair.lost())) {
      try {
        replace.accept(pair.lost(), pair.fresh());
      } catch (PlanRefusedException notYet) {
        LOG.debug("node {} is not replaced: {}", pair.lost(), notYet.getMessage());
      }
    }
  }
}
