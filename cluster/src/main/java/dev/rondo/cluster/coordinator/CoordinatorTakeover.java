package dev.rondo.cluster.coordinator;

import dev.rondo.cluster.Answers;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.Loop;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.keyspace.LeaseEndedException;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.peer.SlotLeases;
import dev.rondo.cluster.peer.SlotLeases.Lease;
import dev.rondo.cluster.read.Reads;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.replication.ReplicaClient;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.VectorClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Prepares a node to coordinate writes that another node coordinated before. It may have missed
 * some of them, so it first merges the copies of a majority of the replicas into its own. Under a
 * lease only replicas count that have granted this term: any other may still confirm a write of the
 * former holder. For a write at a LOCAL level it is a majority of this data centre.
 */
public final class CoordinatorTakeover {
  /** Reads the stored entry of a key from the replicas. */
  public interface Reader {
    void read(Reads.Request request, Completion<@Nullable Entry> done);
  }

  /** Reading smaller entries as a whole costs little, and repairs the other copies, too. */
  private static final long LARGE_BYTES = 16 << 10;

  /** One round trip for each key would let a large transaction miss its deadline. */
  private static final int KEYS_AT_ONCE = 128;

  private final ClusterState state;
  private final Replica local;
  private final SlotLeases leases;
  private final Requests requests;
  private final ReplicaClient client;
  private final Reader reader;

  /** The keys whose copies are being merged, with the writes that wait for that. */
  private final Map<Key, List<Runnable>> merging = new ConcurrentHashMap<>();

  public CoordinatorTakeover(
      ClusterState state,
      Replica local,
      Requests requests,
      SlotLeases leases,
      ReplicaClient client,
      Reader reader) {
    this.client = client;
    this.state = state;
    this.local = local;
    this.leases = leases;
    this.requests = requests;
    this.reader = reader;
  }

  /**
   * Runs a write once this node may coordinate it, usually at once.
   *
   * @param lease of the slot; null without one
   * @param done receives the failure if the copies cannot be read; the write does not run then
   */
  void run(Writes.Request request, @Nullable Lease lease, Runnable write, Completion<?> done) {
    if (request.keys().isEmpty()) {
      write.run(); // it has waited until this node has everything
    } else if (lease == null) {
      runWithoutLease(request, write, done);
    } else if (request.isForAny(slot -> !leases.isSettled(slot))) {
      readAndRun(request, write, done);
    } else {
      write.run();
    }
  }

  private void readAndRun(Writes.Request request, Runnable write, Completion<?> done) {
    Loop.forEach(
        request.keys(),
        KEYS_AT_ONCE,
        (key, merged) ->
            local.stored(
                key,
                false,
                Completions.<@Nullable Entry>then(
                    merged, mine -> readFirst(request, key, Entry.clockOf(mine), merged))),
        Completions.then(done, all -> write.run()));
  }

  /** A version of this term was made after a majority had been read. */
  private void readFirst(
      Writes.Request request, Key key, VectorClock mine, Completion<Boolean> done) {
    int slot = key.slot();
    if (mine.madeBy(state.leasedActor(state.self().actor())) >= leases.term(slot)) {
      done.success(true);
      return;
    }
    List<NodeId> replicas = state.replicas(slot);
    List<NodeId> granters = state.readers(replicas);
    granters.removeIf(node -> node.equals(state.self()) || !leases.hasGranted(node, slot));
    // a node that hangs counts as live for half a second
    granters.sort(Comparator.comparing(requests::isOverdue));
    int needed = replicas.size() / 2;
    if (granters.size() < needed && request.isLeased(state)) {
      done.failure(new LeaseEndedException("most replicas cannot be reached"));
      return;
    }
    // a replica that is catching up may be new, and empty
    int wanted = state.isCaughtUp(state.self()) ? needed : needed + 1;
    fetch(key, granters, wanted, Math.min(needed, granters.size()), request.deadlineNanos(), done);
  }

  /** Fetches from the first of some nodes, and from further ones while too few have answered. */
  private void fetch(
      Key key,
      List<NodeId> nodes,
      int wanted,
      int needed,
      long deadlineNanos,
      Completion<Boolean> done) {
    List<NodeId> first = nodes.subList(0, Math.min(wanted, nodes.size()));
    List<NodeId> rest = nodes.subList(first.size(), nodes.size());
    Answers.<Boolean>gather(
        first,
        (node, one) -> client.fetchMissed(node, key, deadlineNanos, one),
        answers -> {
          int missing = needed - answers.values().size();
          if (missing <= 0) {
            done.success(true);
          } else if (missing <= rest.size()) {
            fetch(key, rest, missing, missing, deadlineNanos, done);
          } else {
            done.failure(new LeaseEndedException("too few replicas said what they have"));
          }
        });
  }

  private void runWithoutLease(Writes.Request request, Runnable write, Completion<?> done) {
    List<NodeId> replicas = state.replicasOfLevel(request.level(), state.replicas(request.slot()));
    if (!request.isForAny(slot -> mayMissWrites(slot, replicas))) {
      write.run();
      return;
    }
    Level level = levelFor(request, replicas);
    Loop.forEach(
        request.keys(),
        KEYS_AT_ONCE,
        (key, merged) -> bringUpToDate(request, key, level, merged),
        Completions.then(done, all -> write.run()));
  }

  /** Whether another node may have coordinated writes a moment ago that this one does not have. */
  private boolean mayMissWrites(int slot, List<NodeId> replicasOfLevel) {
    return replicasOfLevel.indexOf(state.self()) != 0
        || !state.isCaughtUp(state.self())
        || state.isNewReplica(slot);
  }

  /**
   * A majority of the replicas, or all that can be reached. A transaction over several keys asks
   * all that can be reached: a former one may have arrived at a single replica, and with different
   * majorities for the keys this node would get a part of it.
   */
  private Level levelFor(Writes.Request request, List<NodeId> replicasOfLevel) {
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
      Writes.Request request, Key key, Level level, Completion<Boolean> done) {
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
   * The replicas whose versions are to be compared with this node's: with it a majority, or, if it
   * may have missed writes, a majority without it. Fewer when not so many are live, and none if
   * those are too few for the level.
   */
  private List<NodeId> others(Writes.Request request, Level level) {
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
   * Merges the copies, unless another write of the key does so. It then compares versions again
   * afterwards: ten writes need the contents only once.
   */
  private void mergeOnce(Writes.Request request, Key key, Level level, Completion<Boolean> done) {
    boolean[] isFirst = {false};
    merging.compute(
        key,
        (same, waiting) -> {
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

  private void merge(Writes.Request request, Key key, Level level, Completion<Boolean> done) {
    reader.read(
        new Reads.Request(key, true, level, request.deadlineNanos()),
        Completions.<@Nullable Entry>then(
            done,
            stored -> {
              if (stored == null) {
                done.success(true);
              } else {
                client.mergeHere(key, stored, request.deadlineNanos(), done);
              }
            }));
  }
}
