package dev.rondo.server.session;

import dev.rondo.cluster.NodeId;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.Set;

/**
 * The nodes that may still be applying a client's acknowledged transactions, and the client's
 * commands that wait for them. The connection's limits bound the number of these commands. Used
 * only on the client's event loop.
 */
public final class OwnCommits {
  private Set<NodeId> executors = Set.of();
  private final Queue<Runnable> held = new ArrayDeque<>(0);

  public void add(NodeId executor) {
    if (executors.isEmpty()) {
      executors = new LinkedHashSet<>();
    }
    executors.add(executor);
  }

  public boolean isEmpty() {
    return executors.isEmpty();
  }

  /** Returns the nodes, and forgets them. */
  public Set<NodeId> take() {
    Set<NodeId> taken = executors;
    executors = Set.of();
    return taken;
  }

  public boolean holdsCommands() {
    return !held.isEmpty();
  }

  public void hold(Runnable command) {
    held.add(command);
  }

  /**
   * Starts the held commands in their order. A reply may start further commands at once: they queue
   * behind these, or begin a wait of their own once the last of these has started.
   */
  public void release() {
    for (boolean isLast = held.isEmpty(); !isLast; ) {
      Runnable next = held.remove();
      isLast = held.isEmpty();
      next.run();
    }
  }
}
