package dev.rondo.cluster.async;

import dev.rondo.cluster.NodeId;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * What several nodes have answered to one question.
 *
 * @param values the answers of the nodes that answered, in the order in which they were asked
 * @param failures the failures of the other nodes, in the same order
 */
public record Answers<T>(Map<NodeId, T> values, Map<NodeId, Throwable> failures) {

  /** Asks all nodes at once, and continues when each has answered or failed. */
  public static <T> void gather(
      Collection<NodeId> nodes,
      BiConsumer<NodeId, Completion<T>> question,
      Consumer<Answers<T>> next) {
    Map<NodeId, T> values = new ConcurrentHashMap<>();
    Map<NodeId, Throwable> failures = new ConcurrentHashMap<>();
    AllOf.each(
        nodes,
        (node, ended) ->
            question.accept(
                node,
                Completions.of(
                    value -> {
                      values.put(node, value);
                      ended.success(Done.DONE);
                    },
                    cause -> {
                      failures.put(node, cause);
                      ended.success(Done.DONE);
                    })),
        Completions.always(
            () -> next.accept(new Answers<>(inOrder(nodes, values), inOrder(nodes, failures)))));
  }

  private static <V> Map<NodeId, V> inOrder(Collection<NodeId> nodes, Map<NodeId, V> some) {
    Map<NodeId, V> ordered = new LinkedHashMap<>();
    nodes.stream().filter(some::containsKey).forEach(node -> ordered.put(node, some.get(node)));
    return ordered;
  }
}
