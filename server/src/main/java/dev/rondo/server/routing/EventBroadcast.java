package dev.rondo.server.routing;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.coordinator.ClusterState;
import dev.rondo.cluster.coordinator.Forwarder;
import dev.rondo.server.events.KeyNotification;
import dev.rondo.server.events.RemoteSubscribers;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends notifications to the other live nodes, in batches and in their order; see {@link Outbox}.
 * Thread-safe.
 */
public final class EventBroadcast implements RemoteSubscribers {
  private static final Logger LOG = LoggerFactory.getLogger(EventBroadcast.class);
  private static final int EVENT_BYTES = 100;
  private static final Outbox.Format<KeyNotification> FORMAT =
      new Outbox.Format<>(
          ForwardRequest.Events::new, event -> EVENT_BYTES + event.key().bytes().length);

  private final ClusterState state;
  private final Forwarder forwarder;
  private final Map<NodeId, Outbox<KeyNotification>> outboxes = new ConcurrentHashMap<>();
  private volatile Known known = new Known(-1, List.of());

  /** The other nodes of a ring. */
  private record Known(long epoch, List<NodeId> others) {}

  public EventBroadcast(ClusterState state, Forwarder forwarder) {
    this.state = state;
    this.forwarder = forwarder;
  }

  @Override
  public void send(KeyNotification notification) {
    for (NodeId node : others()) {
      if (state.isLive(node)) {
        outboxes.computeIfAbsent(node, this::outbox).add(notification);
      }
    }
  }

  private Outbox<KeyNotification> outbox(NodeId node) {
    return new Outbox<>(
        node, forwarder, FORMAT, () -> LOG.debug("node {} may have missed some events", node));
  }

  private List<NodeId> others() {
    long epoch = state.epoch();
    Known now = known;
    if (now.epoch() != epoch) {
      now = new Known(epoch, Members.others(state));
      known = now;
      outboxes.keySet().retainAll(now.others());
    }
    return now.others();
  }
}
