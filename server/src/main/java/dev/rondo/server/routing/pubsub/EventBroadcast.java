package dev.rondo.server.routing.pubsub;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.request.forward.Forwarder;
import dev.rondo.server.keyspace.events.KeyNotification;
import dev.rondo.server.keyspace.events.RemoteSubscribers;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.Outbox;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends notifications to the other live nodes that may have a subscriber, in batches and in their
 * order; see {@link Outbox}. Thread-safe.
 */
final class EventBroadcast implements RemoteSubscribers {
  private static final Logger LOG = LoggerFactory.getLogger(EventBroadcast.class);
  private static final int EVENT_BYTES = 100;
  private static final Outbox.Format<KeyNotification> FORMAT =
      new Outbox.Format<>(
          ForwardRequest.Events::new, event -> EVENT_BYTES + event.key().bytes().length);

  private final ClusterState state;
  private final Forwarder forwarder;
  private final HeldFilters filters;
  private final Map<NodeId, Outbox<KeyNotification>> outboxes = new ConcurrentHashMap<>();

  EventBroadcast(ClusterState state, Forwarder forwarder, HeldFilters filters) {
    this.state = state;
    this.forwarder = forwarder;
    this.filters = filters;
  }

  @Override
  public void send(KeyNotification notification) {
    List<NodeId> others = state.liveOthers();
    List<byte[]> channels = notification.channels();
    for (NodeId node : others) {
      if (filters.forMessageTo(node).passesAny(channels)) {
        outboxes.computeIfAbsent(node, this::outbox).add(notification);
      }
    }
    if (outboxes.size() > others.size()) {
      // a member that is only unreachable keeps its outbox, and so the order of its events
      outboxes.keySet().removeIf(node -> state.addressOf(node) == null);
    }
  }

  private Outbox<KeyNotification> outbox(NodeId node) {
    return new Outbox<>(
        node, forwarder, FORMAT, () -> LOG.debug("node {} may have missed some events", node));
  }
}
