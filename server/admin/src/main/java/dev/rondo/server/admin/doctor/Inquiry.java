package dev.rondo.server.admin.doctor;

import dev.rondo.cluster.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Asks nodes about themselves. Thread-safe. */
public interface Inquiry {
  /** A node that has not answered after this time is treated as silent. */
  int PATIENCE_MILLIS = 1000;

  /**
   * Asks one node, which may be this one. Returns at once.
   *
   * @return completes within {@link #PATIENCE_MILLIS}; empty if the node gave no usable answer
   */
  <T extends Record> CompletableFuture<Optional<T>> ask(
      NodeId node, Topic topic, List<String> arguments, Class<T> answer);
}
