package dev.rondo.server.routing;

import dev.rondo.cluster.Answers;
import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.Feature;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.flush.FlushMember;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import java.util.Collection;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Empties databases on all nodes. Refused unless all can be reached.
 *
 * <p>First every node says when CLIENT PAUSE lets it write. A node that hangs fails this step,
 * before the flush holds anyone's requests. {@link FlushMember} does the rest.
 *
 * <p>During a rolling upgrade there is no barrier. Every node is asked for the time, and then
 * flushes at the latest of the answers. A concurrent write may remain on some replicas.
 */
final class ClusterFlush {
  private final Peers peers;
  private final Replica local;
  private final List<Integer> databases;
  private final Completion<Done> done;
  private final List<NodeId> others;

  ClusterFlush(Peers peers, Replica local, List<Integer> databases, Completion<Done> done) {
    this.peers = peers;
    this.local = local;
    this.databases = databases;
    this.done = done;
    this.others = peers.inRing();
  }

  /** Empties this node's copies. */
  static void here(Replica replica, List<Integer> databases, long upTo, Completion<Done> done) {
    replica
        .keyspace()
        .transactExclusively(
            view -> {
              databases.forEach(database -> view.flush(database, upTo));
              return Done.DONE;
            },
            done);
  }

  void start(FanOutKeyspace.Flusher flusher) {
    for (NodeId node : others) {
      if (!peers.state().isLive(node)) {
        done.failure(FlushMember.unreachable(node));
        return;
      }
    }
    if (peers.state().has(Feature.FLUSH_BARRIER)) {
      askAll(
          new ForwardRequest.AwaitUnpaused(),
          Peers.NOTHING,
          ClusterFlush::unreachable,
          all -> flusher.flush(databases, done));
      return;
    }
    long now = local.nextHybridTime();
    askAll(
        new ForwardRequest.Time(),
        ForwardReplyCodec::decodeNumber,
        ClusterFlush::unreachable,
        times -> flush(times.stream().reduce(now, Math::max)));
  }

  private void flush(long upTo) {
    ForwardRequest request = new ForwardRequest.Flush(databases, upTo);
    here(
        local,
        databases,
        upTo,
        Completions.then(
            done,
            flushed ->
                askAll(
                    request,
                    Peers.NOTHING,
                    (node, cause) -> FlushMember.unconfirmed(node, cause.getMessage()),
                    all -> done.success(Done.DONE))));
  }

  private static ClusterException unreachable(NodeId node, Throwable cause) {
    return FlushMember.unreachable(node);
  }

  /**
   * @param failure makes the result if a node does not succeed
   */
  private <T> void askAll(
      ForwardRequest request,
      Function<byte[], T> decoder,
      BiFunction<NodeId, Throwable, ClusterException> failure,
      Consumer<Collection<T>> next) {
    Answers.<T>gather(
        others,
        (node, one) -> peers.insist(node, request, decoder, () -> true, one),
        answers ->
            answers.failures().entrySet().stream()
                .findFirst()
                .map(first -> failure.apply(first.getKey(), first.getValue()))
                .ifPresentOrElse(done::failure, () -> next.accept(answers.values().values())));
  }
}
