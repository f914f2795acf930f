package dev.rondo.cluster.request.quorum;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.Placement;
import dev.rondo.cluster.network.peer.Requests;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether enough nodes can be asked before a request begins: nodes that are live and do not
 * have too many requests in flight.
 */
public final class ReplicaAvailability {
  private final ClusterState state;
  private final Requests requests;
  private final boolean sloppy;

  /**
   * @param sloppy whether fallback nodes also count for a level that needs a majority
   */
  public ReplicaAvailability(ClusterState state, Requests requests, boolean sloppy) {
    this.state = state;
    this.requests = requests;
    this.sloppy = sloppy;
  }

  /**
   * Whether a write at a level may do without a majority of the replicas, and so without the lease.
   * Fallback nodes then count for it, and it is merged with the writes that it has not seen.
   */
  public boolean allowsFallbacks(Level level) {
    // all slots have equally many replicas
    return !level.isSerial()
        && (sloppy || !level.isMajorityOf(state.replicasOfLevel(level, state.replicas(0)).size()));
  }

  public Requirement requirement(Level level, List<NodeId> all) {
    return Requirement.of(level, all, state);
  }

  /** The requirement of a level for a write; while the slot moves, for both rings. */
  public Requirement requirement(Level level, Placement placement) {
    List<NodeId> replicas = placement.replicas();
    List<NodeId> others = placement.others();
    return others.isEmpty()
        ? requirement(level, replicas)
        : Requirement.both(
            requirement(level, replicas), replicas, requirement(level, others), others);
  }

  /**
   * Checks that enough replicas can be read, and removes from {@code live} the nodes with too many
   * requests in flight.
   *
   * @param level the requested level, for the error message
   * @param requirement what the level needs
   * @param all all replicas
   * @param live the replicas to read from; modified by this method
   * @return the failure if the replicas are too few; null if they are enough
   */
  public @Nullable ClusterException readers(
      Level level, Requirement requirement, List<NodeId> all, List<NodeId> live) {
    return enough(level, requirement, "read", all, live);
  }

  /** Returns the failure of all requests, whichever nodes are reachable; otherwise null. */
  public @Nullable ClusterException refusal() {
    return state.isProvisional() ? ClusterException.provisional() : null;
  }

  /** Returns the failure of a read if too few of the replicas are available; otherwise null. */
  public @Nullable ClusterException readers(Level level, List<NodeId> all) {
    return areAllReady(level, all)
        ? null
        : readers(level, requirement(level, all), all, state.live(all));
  }

  /**
   * Returns the failure of a write that cannot begin in a slot; null if it can. Changes nothing.
   */
  public @Nullable ClusterException writers(int slot, Level level) {
    Placement placement = state.placement(slot);
    if (placement.others().isEmpty() && areAllReady(level, placement.replicas())) {
      return null;
    }
    List<NodeId> all = state.replicasOfLevel(level, placement.replicas());
    List<NodeId> reachable = state.live(all);
    Requirement requirement = requirement(level, all);
    if (allowsFallbacks(level) && !isMet(requirement, reachable)) {
      addFallbacks(slot, all, reachable);
    }
    ClusterException refusal = enough(level, requirement, "write", all, reachable);
    List<NodeId> others = state.replicasOfLevel(level, placement.others());
    if (refusal != null || others.isEmpty() || placement.othersTakeHints()) {
      return refusal;
    }
    return enough(level, requirement(level, others), "write", others, state.live(others));
  }

  /**
   * The fast path: whether all replicas are live and have room, so that nothing has to be counted.
   */
  private boolean areAllReady(Level level, List<NodeId> replicas) {
    boolean areReady =
        (!level.isLocal() || state.region() != 0)
            && !state.awaitsOtherRegions()
            && level.required(replicas.size()) <= replicas.size()
            && state.isReady()
            && refusal() == null;
    for (int i = 0; areReady && i < replicas.size(); i++) {
      areReady = state.isLive(replicas.get(i)) && !isFull(replicas.get(i));
    }
    return areReady;
  }

  /** Adds for each replica that is not live a fallback node of its data centre, if there is one. */
  private void addFallbacks(int slot, List<NodeId> all, List<NodeId> reachable) {
    List<String> missing = new ArrayList<>();
    for (NodeId node : all) {
      if (!reachable.contains(node)) {
        missing.add(state.dataCentreOf(node));
      }
    }
    for (NodeId node : state.fallbacks(slot)) {
      if (state.isLive(node) && missing.remove(state.dataCentreOf(node))) {
        reachable.add(node);
      }
      if (missing.isEmpty()) {
        return;
      }
    }
  }

  private @Nullable ClusterException enough(
      Level level, Requirement requirement, String verb, List<NodeId> all, List<NodeId> live) {
    if (!state.isReady()) {
      return new StartingException("this node does not know the time yet");
    }
    if (state.awaitsOtherRegions()) {
      return StartingException.catchingUp();
    }
    ClusterException refusal = refusal();
    if (refusal != null) {
      return refusal;
    }
    int reachable = live.size();
    boolean full = false;
    for (NodeId node : live) {
      full |= isFull(node);
    }
    boolean met = isMet(requirement, live);
    if (met && !full) {
      return null;
    }
    live.removeIf(this::isFull);
    if (met && isMet(requirement, live)) {
      return null;
    }
    return met
        ? ClusterException.overloaded("too many requests wait for other nodes")
        : ClusterException.unavailable(
            "%s=%s cannot be met: %d of %d replicas can be reached"
                .formatted(verb, level, reachable, all.size()));
  }

  private boolean isFull(NodeId node) {
    return !node.equals(state.self()) && !requests.hasRoomFor(node);
  }

  private boolean isMet(Requirement requirement, Iterable<NodeId> by) {
    Quorum quorum = new Quorum(requirement);
    for (NodeId node : by) {
      quorum.answered(node, state);
    }
    return quorum.isReached();
  }
}
