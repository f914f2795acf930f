package dev.rondo.server.routing;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.coordinator.ClusterState;
import dev.rondo.server.session.SubscriptionKind;
import dev.rondo.storage.Completion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Asks every other node for its subscribers, and adds up the answers. A node that goes down
 * meanwhile has no clients any more. If a live node does not answer, the count fails, because it
 * would be wrong.
 */
final class ClusterSubscriberCount {
  private final ClusterState state;
  private final Attempts.Dependencies dependencies;
  private final byte[] request;
  private final Completion<Map<String, Long>> done;
  private final List<NodeId> asked;
  private final Map<String, Long> counts = new HashMap<>();
  private int missing;
  private @Nullable Throwable failure;

  /**
   * @param names empty for all names with subscribers
   */
  ClusterSubscriberCount(
      ClusterState state,
      Attempts.Dependencies dependencies,
      SubscriptionKind kind,
      List<String> names,
      Completion<Map<String, Long>> done) {
    this.state = state;
    this.dependencies = dependencies;
    this.request = ForwardCodec.encode(new ForwardRequest.Subscribers(kind, names));
    this.done = done;
    this.asked = state.liveOthers();
    this.missing = asked.size();
  }

  void start() {
    if (asked.isEmpty()) {
      done.success(Map.of());
      return;
    }
    for (NodeId node : asked) {
      Attempts.start(dependencies, node, new OnNode(node));
    }
  }

  /** The request to one node. */
  private final class OnNode implements Attempts.Task {
    private final NodeId node;

    OnNode(NodeId node) {
      this.node = node;
    }

    @Override
    public byte[] request() {
      return request;
    }

    @Override
    public boolean isRepeatable() {
      return true;
    }

    @Override
    public Route route() {
      return state.isLive(node) ? new Route.Forward(node) : Route.HERE;
    }

    @Override
    public void answered(byte[] reply) {
      Map<String, Long> reported;
      try {
        reported = ForwardReplyCodec.decodeCounts(reply);
      } catch (MalformedForwardException e) {
        failed(e);
        return;
      }
      ended(reported, null);
    }

    @Override
    public void belongsElsewhere(Route route) {
      ended(Map.of(), null);
    }

    @Override
    public void failed(Throwable cause) {
      ended(
          Map.of(),
          state.isLive(node)
              ? new ClusterException(
                  ClusterException.Kind.UNAVAILABLE,
                  "node %s did not report its subscribers: %s".formatted(node, cause.getMessage()))
              : null);
    }
  }

  private void ended(Map<String, Long> reported, @Nullable Throwable cause) {
    Throwable failed;
    synchronized (this) {
      reported.forEach((name, count) -> counts.merge(name, count, Long::sum));
      failure = failure == null ? cause : failure;
      missing--;
      if (missing > 0) {
        return;
      }
      failed = failure;
    }
    if (failed == null) {
      done.success(counts);
    } else {
      done.failure(failed);
    }
  }
}
