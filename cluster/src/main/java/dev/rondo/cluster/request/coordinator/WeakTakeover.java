package dev.rondo.cluster.request.coordinator;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.replication.ReplicaClient;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.request.read.Reads;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Brings this node's copies up to date for a write without a lease, if another node may have
 * coordinated them a moment ago. It merges the copies of a majority, or of all reachable replicas.
 * A write at a LOCAL level uses a majority in this data centre.
 */
final class WeakTakeover {
  /**
   * The size from which only the missing changes are fetched. Reading a smaller entry whole costs
   * little, and also repairs the other copies.
   */
  private static final long LARGE_BYTES = 16 << 10;

  private final ClusterState state;
  private final Replica local;
  private final ReplicaClient client;
  private final CoordinatorTakeover.Reader reader;

  /** The keys whose copies are being merged, with the writes that wait for that. */
  private final Map<Key, List<Runnable>> merging = new ConcurrentHashMap<>();

  WeakTakeover(
      ClusterState state, Replica local, ReplicaClient client, CoordinatorTakeover.Reader reader) {
    this.state = state;
    this.local = local;
    this.client = client;
    this.reader = reader;
  }

  /**
   * Runs a write. If this node may lack earlier writes, it first merges the other copies of the
   * keys.
   */
  void run(WriteAdmission.Request request, Runnable write, Completion<?> done) {
    List<NodeId> replicas = state.replicasOfLevel(request.level(), state.replicas(request.slot()));
    if (!request.isForAny(slot -> mayMissWrites(slot, replicas))) {
      write.run();
      return;
    }
    Level level = levelFor(request, replicas);
    Loop.forEach(
        request.keys(),
        CoordinatorTakeover.KEYS_AT_ONCE,
        (key, merged) -> bringUpToDate(request, key, level, merged),
        Completions.then(done, _ -> write.run()));
  }

  /** Whether another node may have coordinated writes a moment ago that this one does not have. */
  private boolean mayMissWrites(int slot, List<NodeId> replicasOfLevel) {
    return replicasOfLevel.indexOf(state.self()) != 0
        || !state.isCaughtUp(state.self())
        || state.isNewReplica(slot);
  }

  /**
   * Returns the level of the read: a majority, or all reachable replicas if they are fewer. A
   * multi-key transaction always reads all reachable replicas. An earlier transaction may have
   * reached only one replica, and reading different majorities for the keys could return a part of
   * it.
   */
  private Level levelFor(WriteAdmission.Request request, List<NodeId> replicasOfLevel) {
    int majority = replicasOfLevel.size() / 2 + 1;
    int live = state.live(replicasOfLevel).size();
    if (replicasOfLevel.size() < state.replicas(request.slot()).size()) {
      return live < majority ? Level.Named.LOCAL_ONE : Level.Named.LOCAL_QUORUM;
    }
    boolean isTransaction = request.keys().size() > 1;
    return new Level.Count(Math.max(1, isTransaction ? live : Math.min(majority, live)));
  }

  private static boolean isLarge(@Nullable Entry mine) {
    return mine != null && mine.elements().weightBytes() >= LARGE_BYTES;
  }

  private void bringUpToDate(
      WriteAdmission.Request request, Key key, Level level, Completion<Done> done) {
    local.stored(
        key,
        false,
        Completions.<@Nullable Entry>then(
            done,
            mine -> {
              List<NodeId> others = others(request, level);
              if (!isLarge(mine) || others.isEmpty()) {
                merge(request, key, level, done);
              } else {
                // fetching the missed changes costs less than the whole entries
                Loop.forEach(
                    others,
                    others.size(),
                    (node, one) -> client.fetchMissed(node, key, request.deadlineNanos(), one),
                    Completions.orElse(done, () -> mergeOnce(request, key, level, done)));
              }
            }));
  }

  /**
   * Returns the replicas whose versions are compared with this node's. They form a majority with
   * this node, or without it if it may lack writes. The list is shorter if too few are live, and
   * empty if the live replicas cannot meet the level.
   */
  private List<NodeId> others(WriteAdmission.Request request, Level level) {
    List<NodeId> replicas = state.replicas(request.slot());
    List<NodeId> others = state.readers(state.replicasOfLevel(request.level(), replicas));
    boolean counts = others.remove(state.self()) && state.isCaughtUp(state.self());
    int required = level.required(replicas.size());
    if (!level.isLocal() && others.size() + 1 < required) {
      return List.of();
    }
    return others.subList(0, Math.min(counts ? required - 1 : required, others.size()));
  }

  /**
   * Merges the copies of a key, unless another write is already doing so. In that case this write
   * waits and compares versions again, so that concurrent writes fetch the contents only once.
   */
  private void mergeOnce(
      WriteAdmission.Request request, Key key, Level level, Completion<Done> done) {
    boolean[] isFirst = {false};
    merging.compute(
        key,
        (_, waiting) -> {
          if (waiting == null) {
            isFirst[0] = true;
            return new ArrayList<>();
          }
          waiting.add(() -> bringUpToDate(request, key, level, done));
          return waiting;
        });
    if (isFirst[0]) {
      merge(request, key, level, Completions.after(() -> mergeEnded(key), done));
    }
  }

  private void mergeEnded(Key key) {
    List<Runnable> waiting = merging.remove(key);
    if (waiting != null) {
      waiting.forEach(Runnable::run);
    }
  }

  private void merge(WriteAdmission.Request request, Key key, Level level, Completion<Done> done) {
    reader.read(
        new Reads.Request(key, true, level, request.deadlineNanos()),
        Completions.<@Nullable Entry>then(
            done,
            stored -> {
              if (stored == null) {
                done.success(Done.DONE);
              } else {
                client.mergeHere(key, stored, request.deadlineNanos(), done);
              }
            }));
  }
}
