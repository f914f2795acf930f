package dev.rondo.cluster.placement.ringchange;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Answers;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.replication.Destination;
import dev.rondo.cluster.data.replication.ReplicaAck;
import dev.rondo.cluster.data.replication.ReplicaClient;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.Placement;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.HintStore;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Makes rows of this node weak writes of the cluster that it has entered. Idempotent.
 *
 * @param client sends the rows
 * @param hints for the replicas that miss one
 */
public record RowHandover(
    ClusterState state, ReplicaClient client, HintStore hints, Timers timers, long timeoutMillis) {

  /**
   * Succeeds when a majority of the key's replicas has the row, including all that may hold a
   * lease.
   *
   * @param since the row gets an event after this hybrid time, or the replicas would take it for
   *     one that they purged or flushed
   */
  void send(Key key, long since, Completion<Done> done) {
    Placement placement = state.placement(key.slot());
    List<NodeId> targets =
        Stream.concat(placement.replicas().stream(), placement.others().stream())
            .distinct()
            .filter(node -> !node.equals(state.self()))
            .toList();
    Consumer<Answers<Done>> count =
        answers -> {
          List<NodeId> missing =
              targets.stream().filter(node -> !answers.values().containsKey(node)).toList();
          List<NodeId> holders =
              placement.replicas().stream().filter(node -> !missing.contains(node)).toList();
          if (2 * holders.size() > placement.replicas().size()
              && state.live(missing).stream().noneMatch(state::isCaughtUp)
              && holders.contains(state.writeCoordinator(key.slot()))) {
            missing.forEach(node -> hints.add(node.actor(), key, null));
            done.success(Done.DONE);
          } else {
            done.failure(ClusterException.unavailable("the replicas " + missing + " lack a row"));
          }
        };
    client
        .local()
        .writes()
        .renew(
            key,
            since,
            Completions.then(
                done,
                _ ->
                    Answers.gather(
                        state.live(targets), (node, one) -> write(node, key, one), count)));
  }

  private void write(NodeId node, Key key, Completion<Done> done) {
    client.writeOwn(
        new Destination(node, timers.deadlineIn(timeoutMillis)), key, ReplicaAck.to(done));
  }
}
