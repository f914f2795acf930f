package dev.rondo.cluster.request.quorum;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.storage.key.Slots;
import java.util.List;
import java.util.stream.IntStream;

/** Whether a slot has enough live replicas for a level, as one node sees it. */
public final class Availability {
  private Availability() {}

  /** Whether enough of a slot's replicas are live. Fallback nodes are not counted. */
  public static boolean suffices(ClusterState state, Level level, List<NodeId> replicas) {
    List<NodeId> live = state.readers(replicas);
    String here = state.dataCentreOf(state.self());
    for (Requirement.Part part :
        Requirement.of(level, replicas, state::dataCentreOf, here).parts()) {
      if (live.stream().filter(node -> part.counts(node, state.dataCentreOf(node))).count()
          < part.answers()) {
        return false;
      }
    }
    return true;
  }

  /**
   * Whether this node can serve every key: it has the ring and the time, and a majority of each
   * slot's replicas is live.
   */
  public static boolean servesAllKeys(ClusterState state) {
    return state.isReady()
        && !state.isProvisional()
        && !state.awaitsOtherRegions()
        && IntStream.range(0, Slots.COUNT)
            .mapToObj(state::replicas)
            .allMatch(replicas -> hasMajority(state, replicas));
  }

  private static boolean hasMajority(ClusterState state, List<NodeId> replicas) {
    return state.isRecovering()
        ? 2 * state.readers(replicas).size() > replicas.size()
        : state.hasMajority(replicas);
  }
}
