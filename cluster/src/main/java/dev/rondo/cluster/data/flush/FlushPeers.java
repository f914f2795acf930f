package dev.rondo.cluster.data.flush;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.ReplyCallback;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.transport.ConnectionClass;
import dev.rondo.cluster.network.transport.FlushMessages.FlushState;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.storage.Completion;
import java.util.List;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * The members that take part in a flush: all nodes of the ring, and those that are joining it.
 *
 * @param members empty before this node has a ring
 */
record FlushPeers(
    ClusterState state, Requests requests, Timers timers, Supplier<List<NodeId>> members) {
  List<NodeId> others() {
    return members.get().stream().filter(node -> !node.equals(state.self())).toList();
  }

  /** Sends a request to another member. */
  void ask(
      NodeId node,
      long timeoutMillis,
      LongFunction<Message.Request> request,
      Completion<FlushState> done) {
    requests.send(
        node,
        state.addressOf(node),
        ConnectionClass.DATA,
        timers.deadlineIn(timeoutMillis),
        request,
        new ReplyCallback<>(FlushState.class, done, () -> state.isLive(node), () -> {}));
  }
}
