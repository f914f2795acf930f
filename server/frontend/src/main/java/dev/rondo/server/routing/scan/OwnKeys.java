package dev.rondo.server.routing.scan;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.server.routing.peer.ForwardRequest.CountSlots;
import dev.rondo.server.routing.peer.ForwardRequest.ScanReplica;
import dev.rondo.server.routing.peer.ReplicaChunk;
import dev.rondo.server.routing.peer.SlotSizes;
import dev.rondo.storage.Completion;
import dev.rondo.storage.store.ScanChunk;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Lists and counts this node's copies of keys, for a {@link QuorumScan} or a {@link QuorumCount} on
 * any node. Thread-safe.
 *
 * @param leases this node's leases in the scope of a level
 */
public record OwnKeys(ClusterState state, Replica replica, Function<Level, SlotLeases> leases) {
  void scan(ScanReplica scan, Completion<ReplicaChunk> done) {
    ClusterState scope = state.scopeOf(scan.level());
    if (!mayAnswer(scope, scan.epoch())) {
      done.failure(ClusterException.unavailable("a replica cannot be scanned yet"));
      return;
    }
    replica
        .store()
        .scan(
            scan.database(),
            scan.cursor(),
            scan.maxKeys(),
            Completions.map(
                done,
                all -> {
                  long nowMillis = replica.nowMillis();
                  List<ScanChunk.Row> rows = new ArrayList<>(all.rows());
                  rows.removeIf(row -> !row.entry().isLive(nowMillis) && !row.entry().hasIntent());
                  ReplicaChunk answer =
                      new ReplicaChunk(new ScanChunk(all.nextCursor(), rows), new BitSet());
                  IntStream.rangeClosed(
                          ScanChunk.slotOf(scan.cursor()), ScanChunk.slotOf(answer.end() - 1))
                      .filter(slot -> !hasCopy(scope, scan.epoch(), slot))
                      .forEach(answer.refused()::set);
                  return answer;
                }));
  }

  void count(CountSlots count, Completion<SlotSizes> done) {
    ClusterState scope = state.scopeOf(count.level());
    BitSet slots = new BitSet();
    if (mayAnswer(scope, count.epoch()) && replica.barrier() == null) {
      count.slots().stream().filter(suffices(scope, count.level())).forEach(slots::set);
    }
    replica
        .store()
        .sizes(
            count.database(),
            slots,
            Completions.map(
                done,
                sizes -> {
                  BitSet counted = new BitSet();
                  slots.stream()
                      .filter(slot -> sizes[slot] >= 0 && hasCopy(scope, count.epoch(), slot))
                      .forEach(counted::set);
                  return new SlotSizes(
                      counted, counted.stream().mapToObj(slot -> sizes[slot]).toList());
                }));
  }

  /** Tests for the slots in which this node's copy has every write that a level promises. */
  private IntPredicate suffices(ClusterState scope, Level level) {
    if (needsOneCopy(level)) {
      return slot -> scope.replicasOfLevel(level, scope.replicas(slot)).contains(scope.self());
    }
    if (!scope.isAnsweredByLeaseholder(level, scope.replicas(0))) {
      return _ -> false;
    }
    SlotLeases own = leases.apply(level);
    return own.heldNow().and(own::isUpToDate);
  }

  /** Whether a read at a level asks a single replica. All slots have equally many replicas. */
  boolean needsOneCopy(Level level) {
    ClusterState scope = state.scopeOf(level);
    return level.required(scope.replicasOfLevel(level, scope.replicas(0)).size()) == 1
        && !state.spansRegions(level);
  }

  private static boolean mayAnswer(ClusterState scope, long epoch) {
    return scope.isReady() && !scope.isRecovering() && !scope.missedEpochJump(epoch);
  }

  /** Checked after the rows were read, because a slot that has moved is cleared. */
  private boolean hasCopy(ClusterState scope, long epoch, int slot) {
    return !scope.isNoReplica(epoch, slot)
        && !scope.isBeingCleared(slot)
        && replica.store().isWhole(slot, slot);
  }
}
