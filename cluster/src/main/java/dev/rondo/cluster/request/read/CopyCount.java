package dev.rondo.cluster.request.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.AllOf;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Copies;
import dev.rondo.cluster.data.replication.ReplicaClient;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.transport.Message.ReadKind;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.RowVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Asks all live replicas of a key for their versions, and counts those that have a certain one. A
 * replica answers after it has committed the version.
 *
 * <p>If the caller does not know the version, it is that of all answers merged. It includes the
 * caller's own write only if a replica that certainly has it answered: if fewer than W replicas are
 * silent, or if a majority and the coordinator answered.
 */
public final class CopyCount {
  private final ClusterState state;
  private final Key key;
  private final List<NodeId> replicas;
  private final List<NodeId> replicasOfLevel;
  private final int writeCopies;
  private final int wanted;
  private final Predicate<Entry> isExpired;
  private final Completion<Copies> done;

  @GuardedBy("this")
  private final Map<NodeId, Optional<Entry>> answers = new HashMap<>();

  @GuardedBy("this")
  private @Nullable RowVersion version;

  @GuardedBy("this")
  private boolean finished;

  /**
   * Creates a count.
   *
   * @param replicasOfLevel the replicas that the level of the write concerns, the coordinator first
   * @param writeCopies how many of them had the write when it was answered: W
   * @param version the version to look for; null for the newest one
   * @param wanted the count ends as soon as this many replicas have the version
   * @param isExpired whether an entry has expired. If every answer is missing or expired, all
   *     answers count
   */
  public CopyCount(
      ClusterState state,
      Key key,
      List<NodeId> replicasOfLevel,
      int writeCopies,
      @Nullable RowVersion version,
      int wanted,
      Predicate<Entry> isExpired,
      Completion<Copies> done) {
    this.state = state;
    this.key = key;
    this.replicas = state.replicas(key.slot());
    this.replicasOfLevel = replicasOfLevel;
    this.writeCopies = writeCopies;
    this.version = version;
    this.wanted = wanted;
    this.isExpired = isExpired;
    this.done = done;
  }

  public void start(ReplicaClient client, long deadlineNanos) {
    AllOf.each(
        state.live(replicas),
        (node, ended) ->
            client.read(
                node,
                key,
                ReadKind.VERSION,
                deadlineNanos,
                Completions.map(
                    ended,
                    stored -> {
                      answered(node, stored);
                      return Done.DONE;
                    })),
        Completions.always(() -> finish(0)));
  }

  private void answered(NodeId node, Optional<Entry> stored) {
    synchronized (this) {
      answers.put(node, stored);
    }
    finish(wanted);
  }

  /** Reports the count if it is at least {@code least} and has not been reported yet. */
  private void finish(int least) {
    Copies copies;
    synchronized (this) {
      copies = count();
      if (finished || copies.count() < least) {
        return;
      }
      finished = true;
    }
    done.success(copies);
  }

  @GuardedBy("this")
  private Copies count() {
    RowVersion target = version;
    if (target == null) {
      if (!knowsNewest()) {
        return Copies.UNKNOWN;
      }
      target = newest();
    }
    boolean gone =
        answers.values().stream().allMatch(each -> each.isEmpty() || isExpired.test(each.get()));
    int count = 0;
    for (Optional<Entry> each : answers.values()) {
      if (gone || clockOf(each).covers(target)) {
        count++;
      }
    }
    return new Copies(count, target);
  }

  @GuardedBy("this")
  @SuppressWarnings("GuardedBy") // the predicate runs inside the lock
  private boolean knowsNewest() {
    if (replicasOfLevel.isEmpty()) {
      return false;
    }
    long answered = replicasOfLevel.stream().filter(answers::containsKey).count();
    if (answered > replicasOfLevel.size() - writeCopies) {
      return true;
    }
    NodeId first = replicasOfLevel.getFirst();
    return answers.containsKey(first)
        && state.isCaughtUp(first)
        && answered > replicasOfLevel.size() / 2;
  }

  @GuardedBy("this")
  private RowVersion newest() {
    RowVersion merged = RowVersion.EMPTY;
    for (Optional<Entry> each : answers.values()) {
      merged = merged.merge(clockOf(each));
    }
    return merged;
  }

  private static RowVersion clockOf(Optional<Entry> stored) {
    return stored.map(Entry::version).orElse(RowVersion.EMPTY);
  }
}
