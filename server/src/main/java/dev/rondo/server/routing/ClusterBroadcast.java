package dev.rondo.server.routing;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.Scheduler;
import dev.rondo.cluster.coordinator.ClusterState;
import dev.rondo.cluster.coordinator.Forwarder;
import dev.rondo.server.command.pubsub.Broadcast;
import dev.rondo.server.session.SubscriptionKind;
import dev.rondo.storage.Completion;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends published messages to the other live nodes, each once, and asks them for their subscribers.
 * Messages of one thread reach a node in their order. Thread-safe.
 */
public final class ClusterBroadcast implements Broadcast {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterBroadcast.class);

  private final ClusterState state;
  private final Forwarder forwarder;
  private final Attempts.Dependencies dependencies;

  public ClusterBroadcast(
      ClusterState state,
      Forwarder forwarder,
      Scheduler scheduler,
      LongSupplier nanoClock,
      RoutingSettings settings) {
    this.state = state;
    this.forwarder = forwarder;
    this.dependencies = new Attempts.Dependencies(forwarder, scheduler, nanoClock, settings);
  }

  @Override
  public void countSubscribers(
      SubscriptionKind kind, List<String> names, Completion<Map<String, Long>> done) {
    new ClusterSubscriberCount(state, dependencies, kind, names, done).start();
  }

  @Override
  public void toOtherNodes(SubscriptionKind kind, byte[] channel, byte[] message) {
    byte[] request = ForwardCodec.encode(new ForwardRequest.Publish(kind, channel, message));
    for (NodeId node : state.liveOthers()) {
      forwarder.forward(node, request, new FailureLogger(node));
    }
  }

  /** Logs a failure; no client waits for the result. */
  private record FailureLogger(NodeId node) implements Completion<byte[]> {
    @Override
    public void success(byte[] nothing) {}

    @Override
    public void failure(Throwable cause) {
      LOG.debug("node {} may not have got a published message", node, cause);
    }
  }
}
