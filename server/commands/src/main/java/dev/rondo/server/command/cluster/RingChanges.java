package dev.rondo.server.command.cluster;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.placement.movement.MoveProgress;
import dev.rondo.cluster.placement.ringchange.ForgetResult;
import dev.rondo.cluster.placement.ringchange.PlanRefusedException;
import dev.rondo.cluster.ring.Topology;
import org.jspecify.annotations.Nullable;

/** The ring changes that an operator can start, and their progress. Thread-safe. */
public interface RingChanges {
  /**
   * Asks the other nodes whether they wait for a lost one to learn the outcome of transactions.
   *
   * @throws PlanRefusedException with the list of those transactions
   */
  default void requireNoDoubts(NodeId lost) {}

  /** Declares that a node is permanently gone. */
  ForgetResult forget(NodeId gone);

  /**
   * Starts removing a node from the ring.
   *
   * @throws PlanRefusedException if that is not possible now; so do all other changes
   */
  void leave(NodeId node);

  /** Begins to replace a lost node with one that waits to join. */
  void replace(NodeId lost, NodeId fresh);

  /** Begins to give a node another weight. */
  void reweigh(NodeId node, int weight);

  /** Begins to move this cluster into another one. */
  void merge(NodeId cluster);

  /** Begins to let the spare nodes of release 0.4.0 join. */
  void admitSpares();

  /** Cancels the ring change in progress. */
  void cancel();

  /** Lets this node's region serve after a restart, without waiting for the other regions. */
  void serveAlone();

  /** The ring with the plan that changes it; null when this node knows none. */
  @Nullable Topology topology();

  /** The progress of this node's incoming transfers. */
  MoveProgress progress();

  /** This node. */
  NodeId self();

  /** Whether a node is reachable and has all its data. */
  boolean isServing(NodeId node);
}
