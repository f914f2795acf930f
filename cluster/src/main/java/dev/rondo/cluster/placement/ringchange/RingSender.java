package dev.rondo.cluster.placement.ringchange;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.ReplyCallback;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.RingMessages;
import java.util.function.Consumer;

/** Sends a topology to a node, which stores it before it replies. Thread-safe. */
public record RingSender(ClusterState state, Requests requests, Timers timers) {
  private static final long TIMEOUT_MILLIS = 2000;

  /**
   * @param replied receives epoch 0 if the node does not answer
   */
  void send(NodeId node, byte[] topology, Consumer<RingMessages.TopologyReply> replied) {
    requests.send(
        node,
        state.addressOf(node),
        ConnectionClass.BULK,
        timers.deadlineIn(TIMEOUT_MILLIS),
        id -> new RingMessages.TopologyUpdate(id, topology),
        new ReplyCallback<>(
            RingMessages.TopologyReply.class,
            replied,
            () -> replied.accept(new RingMessages.TopologyReply(0, 0, false))));
  }
}
