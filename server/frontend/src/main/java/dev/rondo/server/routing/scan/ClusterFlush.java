package dev.rondo.server.routing.scan;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Answers;
import dev.rondo.cluster.data.flush.FlushMember;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import java.util.List;

/**
 * Empties databases on all nodes. Refused unless all can be reached.
 *
 * <p>First every node says when CLIENT PAUSE lets it write. A node that hangs fails this step,
 * before the flush holds anyone's requests. {@link FlushMember} does the rest.
 */
record ClusterFlush(Peers peers, FanOutKeyspace.Flusher flusher) {
  void start(List<Integer> databases, Completion<Done> done) {
    List<NodeId> others = peers.inRing();
    for (NodeId node : others) {
      if (!peers.state().isLive(node)) {
        done.failure(FlushMember.unreachable(node));
        return;
      }
    }
    Answers.<Done>gather(
        others,
        (node, one) ->
            peers.sendUntilDeadline(
                node, new ForwardRequest.AwaitUnpaused(), Peers.NOTHING, () -> true, one),
        answers ->
            answers.failures().keySet().stream()
                .findFirst()
                .map(FlushMember::unreachable)
                .ifPresentOrElse(done::failure, () -> flusher.flush(databases, done)));
  }
}
