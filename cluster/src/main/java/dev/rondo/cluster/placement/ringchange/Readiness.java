package dev.rondo.cluster.placement.ringchange;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.placement.movement.SlotReceiver;
import dev.rondo.cluster.region.RegionStreams;
import dev.rondo.cluster.region.ScopedKeyspace;
import dev.rondo.cluster.repair.hintedhandoff.HintDelivery;
import dev.rondo.cluster.ring.Plan;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.Topology;

/**
 * Whether this node has done what a plan's phase demands, so that the next phase can begin; see
 * {@code docs/internals/INTERNALS.md}. Thread-safe.
 */
public final class Readiness {

  private final ClusterState state;
  private final ScopedKeyspace coordinator;
  private final HintDelivery replay;
  private final RegionStreams streams;
  private final SlotReceiver receiver;

  public Readiness(
      ClusterState state,
      ScopedKeyspace coordinator,
      HintDelivery replay,
      RegionStreams streams,
      SlotReceiver receiver) {

    this.state = state;
    this.coordinator = coordinator;
    this.replay = replay;
    this.streams = streams;
    this.receiver = receiver;
  }

  public boolean isReady(Topology topology) {
    Plan plan = topology.plan();
    if (plan == null || !coordinator.isDoneBefore(topology.epoch())) {
      return false;
    }
    return switch (plan.phase()) {
      case PREPARE -> receiver.isCleared(topology) && isDelivered(topology);
      case MOVE ->
          receiver.isComplete(topology)
              && isDelivered(topology)
              && !state.isRecovering()
              && areUp(topology);
      case SWITCH -> true;
    };
  }

  /**
   * Whether all writes from before the phase have arrived at their replicas. A new replica may miss
   * a write that reaches an old one after the fetch, so the others must have it.
   */
  private boolean isDelivered(Topology topology) {
    return coordinator.isDeliveredBefore(topology.epoch())
        && topology.participants().stream().noneMatch(replay::keepsAnyFor)
        && !streams.keepsHintsForRegionOf(topology.participants());
  }

  /** Whether all nodes that will be read are up. */
  private boolean areUp(Topology topology) {
    return topology.target().nodes().stream()
        .map(RingNode::id)
        .allMatch(
            node -> state.isLive(node) && (state.isCaughtUp(node) || survives(topology, node)));
  }

  /** A survivor of a loss may be unable to catch up until the lost nodes are removed. */
  private static boolean survives(Topology topology, NodeId node) {
    return !topology.gone().isEmpty() && topology.origin().contains(node);
  }
}
