package dev.rondo.server.node;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.node.Node;
import dev.rondo.cluster.placement.movement.MoveProgress;
import dev.rondo.cluster.placement.ringchange.ForgetResult;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.server.command.cluster.RingChanges;
import org.jspecify.annotations.Nullable;

/** Passes an operator's changes of the ring to the cluster's {@link Node}. */
record NodeRingChanges(Node node, NodeDoctor doctor) implements RingChanges {
  @Override
  public void requireNoDoubts(NodeId lost) {
    doctor.requireNoDoubts(lost);
  }

  @Override
  public ForgetResult forget(NodeId gone) {
    // a quorum may depend on it, so a silent node must not prevent it
    return node.admin().forget(gone, doctor.headroom(false));
  }

  @Override
  public void leave(NodeId leaving) {
    node.admin().leave(leaving, doctor.headroom(true));
  }

  @Override
  public void replace(NodeId lost, NodeId fresh) {
    node.admin().replace(lost, fresh);
  }

  @Override
  public void reweigh(NodeId weighed, int weight) {
    node.admin().reweigh(weighed, weight, doctor.headroom(true));
  }

  @Override
  public void merge(NodeId cluster) {
    node.admin().merge(cluster);
  }

  @Override
  public void admitSpares() {
    node.admin().admitSpares();
  }

  @Override
  public void cancel() {
    node.admin().cancelPlan();
  }

  @Override
  public void serveAlone() {
    node.regionProgress().serveAlone();
  }

  @Override
  public @Nullable Topology topology() {
    return node.topology();
  }

  @Override
  public MoveProgress progress() {
    return node.moveProgress();
  }

  @Override
  public NodeId self() {
    return node.state().self();
  }

  @Override
  public boolean isServing(NodeId other) {
    return node.state().isLive(other) && node.state().isCaughtUp(other);
  }
}
