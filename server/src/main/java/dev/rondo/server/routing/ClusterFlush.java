package dev.rondo.server.routing;

import dev.rondo.cluster.Answers;
import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.ClusterException.Kind;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Empties databases on all nodes. Refused unless all can be reached.
 *
 * <p>First every node is asked for the time; the latest of the answers is after every write that
 * was acknowledged before. Then every node, this one first, deletes all rows and stores that time.
 * Older copies that arrive later, from a slow connection or a hint, are refused; later writes are
 * accepted.
 */
final class ClusterFlush {

  private static final String NOT_ALL_LIVE =
      "node %s cannot be reached, and the command has to run on all";
  private static final String NOT_ALL_DONE =
      "node %s may not have run the command, others have; send it again (%s)";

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

  void start() {
    for (NodeId node : others) {
      if (!peers.state().isLive(node)) {
        done.failure(ClusterException.unavailable(NOT_ALL_LIVE.formatted(node)));
        return;
      }
    }
    long now = local.nextHybridTime();
    askAll(
        new ForwardRequest.Time(),
        ForwardReplyCodec::decodeNumber,
        Kind.UNAVAILABLE,
        NOT_ALL_LIVE,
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
                    Kind.TIMEOUT,
                    NOT_ALL_DONE,
                    all -> done.success(Done.DONE))));
  }

  /**
   * @param message of the failure if a node does not succeed, with the node and the reason
   */
  private <T> void askAll(
      ForwardRequest request,
      Function<byte[], T> decoder,
      Kind failure,
      String message,
      Consumer<Collection<T>> next) {
    Answers.<T>gather(
        others,
        (node, one) -> peers.insist(node, request, decoder, () -> true, one),
        answers ->
            answers.failures().entrySet().stream()
                .findFirst()
                .map(first -> message.formatted(first.getKey(), first.getValue().getMessage()))
                .ifPresentOrElse(
                    text -> done.failure(new ClusterException(failure, text)),
                    () -> next.accept(answers.values().values())));
  }
}
