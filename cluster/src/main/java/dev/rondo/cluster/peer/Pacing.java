package dev.rondo.cluster.peer;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.Timers;

/** Lets background work between two nodes yield to their clients and heartbeats. */
public record Pacing(ClusterState state, Timers timers, NodeId peer) {
  /** The work always goes on, because a node that has not caught up reduces the redundancy. */
  private static final long MAX_PAUSE_MILLIS = 250;

  /** Whether one of the two nodes is congested. */
  public boolean yields() {
    return state.isCongested(state.self()) || state.isCongested(peer);
  }

  /**
   * Runs the next step: at once, or if the work yields, after twice the time that the last one
   * took.
   *
   * @param beganMillis when the last step began, as in {@link Timers#monotonicMillis}
   */
  public void next(long beganMillis, Runnable step) {
    if (yields()) {
      timers.later(Math.min(MAX_PAUSE_MILLIS, 2 * (timers.monotonicMillis() - beganMillis)), step);
    } else {
      step.run();
    }
  }
}
