package dev.rondo.cluster.data.replication;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.network.transport.Message.ReadKind;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.function.Consumer;

/**
 * Updates copies of large collections that lack many changes. Every write to such a key detects the
 * gap, and reading the changes for each write would starve this node. So the writes share one
 * transfer, which outlasts their deadlines and names no lease, like a hint. Thread-safe.
 */
final class CatchUps {
  /**
   * The timeout of each request. It is long, because the other node has often just started and is
   * slow.
   */
  private static final long TIMEOUT_MILLIS = 10_000;

  private final ReplicaClient client;
  private final MissedChanges missed;
  private final Timers timers;
  private final CoalescedResends transfers;

  CatchUps(ReplicaClient client, MissedChanges missed, Timers timers) {
    this.client = client;
    this.missed = missed;
    this.timers = timers;
    this.transfers = new CoalescedResends(timers);
  }

  /**
   * Completes when the node's copy has everything that this node had at the time of the call, or
   * fails at the deadline.
   */
  void await(NodeId node, Key key, long deadlineNanos, Completion<Done> done) {
    transfers.write(
        new Destination(node, deadlineNanos),
        key,
        end -> transfer(node, key, end),
        ReplicaAck.to(done));
  }

  private void transfer(NodeId node, Key key, Consumer<ReplicaAck> result) {
    Completion<Done> done = ReplicaAck.from(result);
    Runnable sendWhole = () -> client.writeWhole(destination(node), key, result);
    Completion<List<byte[]>> send =
        Completions.then(
            done,
            parts -> {
              if (parts.isEmpty()) {
                sendWhole.run();
              } else {
                Loop.forEach(
                    parts,
                    1,
                    (part, sent) ->
                        client.send(destination(node), key, part, sendWhole, ReplicaAck.to(sent)),
                    done);
              }
            });
    client.read(
        node,
        key,
        ReadKind.VERSION,
        timers.deadlineIn(TIMEOUT_MILLIS),
        Completions.then(
            done, theirs -> missed.partsSince(key, Entry.versionOf(theirs.orElse(null)), send)));
  }

  private Destination destination(NodeId node) {
    return new Destination(node, timers.deadlineIn(TIMEOUT_MILLIS));
  }
}
