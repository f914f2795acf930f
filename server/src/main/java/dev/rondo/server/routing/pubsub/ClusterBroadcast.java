package dev.rondo.server.routing.pubsub;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Answers;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.server.command.pubsub.Broadcast;
import dev.rondo.server.routing.peer.ForwardReplyCodec;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.server.session.SubscriptionKind;
import dev.rondo.storage.Completion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Sends published messages to the other live nodes that may have a subscriber, each once, and asks
 * them for their subscribers. Messages of one thread reach a node in their order. Thread-safe.
 */
final class ClusterBroadcast implements Broadcast {

  private final Peers peers;
  private final HeldFilters held;
  private final GrantedFilters granted;
  private final AtomicInteger inFlight = new AtomicInteger();

  ClusterBroadcast(Peers peers, HeldFilters held, GrantedFilters granted) {
    this.peers = peers;
    this.held = held;
    this.granted = granted;
  }

  @Override
  public void toOtherNodes(SubscriptionKind kind, byte[] channel, byte[] message) {
    List<NodeId> nodes =
        peers.state().liveOthers().stream()
            .filter(node -> held.forMessageTo(node).passes(channel))
            .toList();
    if (!nodes.isEmpty()) {
      inFlight.incrementAndGet();
      peers.tell(
          nodes,
          new ForwardRequest.Publish(kind, channel, message),
          _ -> inFlight.decrementAndGet());
    }
  }

  @Override
  public void whenSubscribed(SubscriptionKind kind, List<String> names, Runnable task) {
    granted.whenCovered(kind, names, task);
  }

  /** Any cheap question will do: it is answered after the messages before it. */
  @Override
  public void whenArrived(Runnable task) {
    peers.tell(peers.state().liveOthers(), new ForwardRequest.Time(), _ -> task.run());
  }

  @Override
  public void whenPublished(Runnable task) {
    if (inFlight.get() == 0) {
      task.run();
    } else {
      whenArrived(task);
    }
  }

  @Override
  public void countSubscribers(
      SubscriptionKind kind, List<String> names, Completion<Map<String, Long>> done) {
    ClusterState state = peers.state();
    ForwardRequest request = new ForwardRequest.Subscribers(kind, names);
    Answers.<Map<String, Long>>gather(
        state.liveOthers(),
        (node, one) ->
            peers.sendUntilDeadline(
                node, request, ForwardReplyCodec::decodeCounts, () -> state.isLive(node), one),
        answers -> addUp(answers, done));
  }

  /**
   * A node that went down has no clients any more. Without a live node's the count would be wrong.
   */
  private void addUp(Answers<Map<String, Long>> answers, Completion<Map<String, Long>> done) {
    for (Map.Entry<NodeId, Throwable> failure : answers.failures().entrySet()) {
      if (peers.state().isLive(failure.getKey())) {
        done.failure(
            ClusterException.unavailable(
                "node %s did not report its subscribers: %s"
                    .formatted(failure.getKey(), failure.getValue().getMessage())));
        return;
      }
    }
    Map<String, Long> sums = new HashMap<>();
    answers
        .values()
        .values()
        .forEach(counts -> counts.forEach((name, count) -> sums.merge(name, count, Long::sum)));
    done.success(sums);
  }
}
