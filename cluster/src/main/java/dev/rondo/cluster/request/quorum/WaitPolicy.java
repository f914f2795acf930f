package dev.rondo.cluster.request.quorum;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.network.peer.ClusterState;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Whether a request that cannot be served now should wait, because it may succeed soon. */
public final class WaitPolicy {
  /** The pause between checks whether enough replicas can be reached. */
  public static final long RECHECK_MILLIS = 20;

  /**
   * How long a request waits for replicas that were live until a moment ago. Most of them return: a
   * busy machine is suspected more often than one fails.
   */
  private static final long MAX_MILLIS = 1500;

  private final ClusterState state;
  private final Timers timers;
  private final long timeoutMillis;

  public WaitPolicy(ClusterState state, Timers timers, long timeoutMillis) {
    this.state = state;
    this.timers = timers;
    this.timeoutMillis = timeoutMillis;
  }

  /** The deadline of a request that begins now. */
  public long deadline() {
    return timers.deadlineIn(timeoutMillis);
  }

  /**
   * Returns when a request with this {@link #deadline} began, on the clock of {@link
   * Timers#monotonicMillis}.
   */
  public long startMillis(long deadlineNanos) {
    return TimeUnit.NANOSECONDS.toMillis(deadlineNanos) - timeoutMillis;
  }

  /**
   * Returns the deadline of a request that must not wait for replicas, because an earlier request
   * has already done so.
   */
  public long deadlineAfterWaiting() {
    return timers.deadlineIn(leftMillis());
  }

  private long leftMillis() {
    return timeoutMillis - Math.min(MAX_MILLIS, timeoutMillis * 3 / 4);
  }

  public boolean isWorthWaiting(
      ClusterException obstacle, List<NodeId> replicas, long deadlineNanos) {

    return obstacle.kind() == ClusterException.Kind.UNAVAILABLE
        && timers.deadlineIn(leftMillis()) - deadlineNanos < 0
        && (obstacle instanceof StartingException
            || state.isRecovering()
            || replicas.stream()
                .anyMatch(node -> !state.isLive(node) && state.wasLiveRecently(node)));
  }
}
