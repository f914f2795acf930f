package dev.rondo.cluster.request.forward;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;

/** Another node coordinates the slot of a write: nothing was done. */
public final class MovedException extends ClusterException {
  private static final long serialVersionUID = 1L;

  private final long coordinator;

  public MovedException(NodeId coordinator) {
    super(Kind.UNAVAILABLE, "node " + coordinator + " coordinates the slot");
    this.coordinator = coordinator.actor();
  }

  /** The node that coordinates the slot, as far as this node knows. */
  public NodeId coordinator() {
    return new NodeId(coordinator);
  }
}
