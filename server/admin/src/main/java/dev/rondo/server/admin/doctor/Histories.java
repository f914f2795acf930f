package dev.rondo.server.admin.doctor;

import dev.rondo.cluster.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Copies of the {@link History} of all nodes, so that a node's past outlasts its failure and its
 * restart. Thread-safe.
 */
public final class Histories {
  private final Inquiry inquiry;
  private final Map<NodeId, History> copies = new ConcurrentHashMap<>();

  public Histories(Inquiry inquiry) {
    this.inquiry = inquiry;
  }

  /**
   * Asks the live nodes for their new samples. Returns at once.
   *
   * @return for each node, whether it has answered
   */
  public Map<NodeId, CompletableFuture<Boolean>> refresh(Layout layout) {
    copies.keySet().retainAll(layout.ids(_ -> true));
    Map<NodeId, CompletableFuture<Boolean>> answered = new LinkedHashMap<>();
    layout
        .nodes()
        .forEach(node ->
            answered.put(
                node.id(),
                node.canBeAsked() ? ask(node.id()) : CompletableFuture.completedFuture(false)));
    return answered;
  }

  private CompletableFuture<Boolean> ask(NodeId node) {
    History copy = of(node);
    return inquiry
        .ask(
            node, Topic.HISTORY, List.of(Long.toString(copy.latestMillis())), History.Samples.class)
        .thenApply(answer -> {
          answer.ifPresent(copy::addNew);
          return answer.isPresent();
        });
  }

  /** What is known of a node. */
  public History of(NodeId node) {
    return copies.computeIfAbsent(node, _ -> new History());
  }
}
