package dev.rondo.server.edge.session;

import dev.rondo.cluster.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The nodes that may still be applying a client's acknowledged transactions, and its commands that
 * wait for them. The limits of the connection bound those. Used only on its event loop.
 */
public final class OwnCommits {
  private Set<NodeId> executors = Set.of();
  private List<Runnable> held = List.of();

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
    if (held.isEmpty()) {
      held = new ArrayList<>(1);
    }
    held.add(command);
  }

  /** Starts the held commands in their order. */
  public void release() {
    List<Runnable> due = held;
    held = List.of();
    due.forEach(Runnable::run);
  }
}
