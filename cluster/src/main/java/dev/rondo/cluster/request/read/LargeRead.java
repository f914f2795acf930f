package dev.rondo.cluster.request.read;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.AllOf;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.replication.Destination;
import dev.rondo.cluster.data.replication.ReplicaAck;
import dev.rondo.cluster.data.replication.ReplicaClient;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.StoreTransaction;
import dev.rondo.storage.version.RowVersion;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finishes the read of a large collection on which the replicas disagree, without transferring all
 * of it. This node, a replica, fetches what it lacks, takes a snapshot, and returns the snapshot
 * once the other replicas that answered have it too. Later writes therefore do not disturb the
 * read.
 */
final class LargeRead {
  private final ReplicaClient client;
  private final Replica local;
  private final Key key;
  private final Map<NodeId, RowVersion> others;
  private final TermCheck check;
  private final long deadlineNanos;
  private final Completion<@Nullable Entry> done;

  /**
   * @param others the versions of the other replicas that have answered
   */
  LargeRead(
      ReplicaClient client,
      Key key,
      Map<NodeId, RowVersion> others,
      TermCheck check,
      long deadlineNanos,
      Completion<@Nullable Entry> done) {
    this.client = client;
    this.local = client.local();
    this.key = key;
    this.others = others;
    this.check = check;
    this.deadlineNanos = deadlineNanos;
    this.done = done;
  }

  void start() {
    local.stored(key, false, Completions.<@Nullable Entry>then(done, this::fetch));
  }

  private void fetch(@Nullable Entry mine) {
    List<NodeId> ahead = those(theirs -> !Entry.versionOf(mine).covers(theirs));
    AllOf.each(
        ahead,
        (node, fetched) -> client.fetchMissed(node, key, deadlineNanos, fetched),
        Completions.then(done, _ -> local.hold(key, Completions.then(done, this::repair))));
  }

  @SuppressWarnings("NullAway") // done takes null: the checker ignores type arguments
  private void repair(StoreTransaction.Held held) {
    Completion<Done> answer =
        Completions.of(
            _ -> {
              try (held) {
                done.success(held.entry());
              }
            },
            cause -> {
              held.close();
              done.failure(cause);
            });
    List<NodeId> stale = those(theirs -> !theirs.covers(Entry.versionOf(held.entry())));
    // the reader may need pages from the disk
    Completion<Done> confirmed =
        Completions.then(answer, _ -> local.store().execute(() -> Done.DONE, answer));
    AllOf.each(
        stale,
        (node, written) ->
            client.writeOwn(new Destination(node, deadlineNanos), key, ReplicaAck.to(written)),
        Completions.then(answer, _ -> check.confirmRepaired(held.entry(), confirmed)));
  }

  private List<NodeId> those(Predicate<RowVersion> condition) {
    return others.entrySet().stream()
        .filter(other -> condition.test(other.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }
}
