package dev.rondo.cluster.coordinator;

import dev.rondo.cluster.Completions;
import dev.rondo.cluster.Loop;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.keyspace.LeaseEndedException;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.SlotLeases;
import dev.rondo.cluster.peer.SlotLeases.Lease;
import dev.rondo.cluster.read.Reads;
import dev.rondo.cluster.replica.ChangeGuard;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.replication.ReplicaClient;
import dev.rondo.cluster.replication.UnconfirmedKeys;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Prepares a node to coordinate writes that another node coordinated before. It may have missed
 * some of them, so it first merges the copies of a majority of the replicas into its own. Of large
 * entries it only fetches what it has missed. For a write at a LOCAL level that is a majority of
 * this data centre.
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
  private final UnconfirmedKeys unconfirmed;
  private final ReplicaClient client;
  private final Reader reader;

  /** The keys whose copies are being merged, with the writes that wait for that. */
  private final Map<Key, List<Runnable>> merging = new ConcurrentHashMap<>();

  public CoordinatorTakeover(
      ClusterState state,
      Replica local,
      SlotLeases leases,
      UnconfirmedKeys unconfirmed,
      ReplicaClient client,
      Reader reader) {
    this.client = client;
    this.state = state;
    this.local = local;
    this.leases = leases;
    this.unconfirmed = unconfirmed;
    this.reader = reader;
  }

  /**
   * Runs a write once this node may coordinate it, usually at once.
   *
   * @param lease of the slot; null without one
   * @param write receives the guard that a transaction has to use
   * @param done receives the failure if the copies cannot be read; the write does not run then
   */
  void run(
      Writes.Request request,
      @Nullable Lease lease,
      Consumer<ChangeGuard> write,
      Completion<?> done) {
    List<NodeId> replicas = state.replicasOfLevel(request.level(), state.replicas(request.slot()));
    InheritedKeys inherited =
        lease == null || request.keys().size() < 2
            ? null
            : new InheritedKeys(request.keys(), leases, key -> unconfirmed.doubtfulUpTo(key) != 0);
    ChangeGuard guard = inherited == null ? ChangeGuard.NONE : inherited;
    // a write that may use all keys has waited until this node has everything
    boolean mayMiss =
        !request.keys().isEmpty()
            && request.isForAny(
                slot ->
                    lease == null
                        ? mayMissWrites(slot, replicas) || mayHaveLostLease(slot, request.level())
                        : !leases.isSettled(slot));
    if (!mayMiss && (inherited == null || !inherited.areDoubtful())) {
      write.accept(guard);
      return;
    }
    Level level = levelFor(request, replicas);
    // the lease outlasts a suspicion for a moment, and a replica that returns would confirm
    boolean needsMajority = lease != null || request.mode() == Writes.Mode.READ;
    if (needsMajority
        && request.level().isMajorityOf(replicas.size())
        && !level.isMajorityOf(replicas.size())) {
      done.failure(new LeaseEndedException("most replicas cannot be reached"));
      return;
    }
    Loop.forEach(
        request.keys(),
        KEYS_AT_ONCE,
        (key, merged) -> bringUpToDate(request, key, level, inherited, merged),
        Completions.then(done, all -> write.accept(guard)));
  }

  /** A node that got no lease from replicas that seem live may be cut off without knowing it. */
  private boolean mayHaveLostLease(int slot, Level level) {
    List<NodeId> replicas = state.replicas(slot);
    return leases.areUsed(slot)
        && level.required(replicas.size()) > 1
        && state.replicasOfLevel(level, replicas).size() == replicas.size();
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

  /** Whether a takeover brings only this node's copy of an entry up to date, and no other one. */
  static boolean isOnlyFetched(@Nullable Entry mine) {
    return mine != null && mine.elements().weightBytes() >= LARGE_BYTES;
  }

  private void bringUpToDate(
      Writes.Request request,
      Key key,
      Level level,
      @Nullable InheritedKeys inherited,
      Completion<Boolean> done) {

    local.stored(
        key,
        false,
        Completions.<@Nullable Entry>then(
            done,
            mine -> {
              if (inherited != null) {
                inherited.comparing(key, Entry.clockOf(mine));
              }
              List<NodeId> others = others(request, level);
              if (!isOnlyFetched(mine) || others.isEmpty()) {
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
          waiting.add(() -> bringUpToDate(request, key, level, null, done));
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
