package dev.rondo.cluster.repair.antientropy;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.replica.UndoWindow;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.SlotLeaves;
import dev.rondo.storage.store.Store;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the ranges that are settled between the passes, because they have many tombstones. A
 * cycle offers each of this node's ranges once, spread over the settle age. Thread-safe.
 *
 * <p>A purge scans all rows of its slots. So a range waits until it has a tombstone for a few live
 * rows: then the cost of a tombstone does not depend on the size of the node.
 */
final class PurgeSchedule {
  private static final long NANOS_PER_MILLI = 1_000_000;

  /** The number of live rows for each tombstone below which a range is due. */
  private static final int ROWS_PER_TOMBSTONE = 4;

  /** No cycle begins while the whole node has more live rows than this for each tombstone. */
  private static final int IDLE_ROWS_PER_TOMBSTONE = 32;

  private final ClusterState state;
  private final Store store;
  private final UndoWindow undoWindow;
  private final int databases;
  private final long cycleNanos;

  @GuardedBy("this")
  private List<SlotRange> cycle = List.of();

  @GuardedBy("this")
  private long epoch;

  @GuardedBy("this")
  private int next;

  @GuardedBy("this")
  private long dueNanos;

  @GuardedBy("this")
  private double liveRowsPerSlot;

  /**
   * @param firstNanos when the first cycle begins
   */
  PurgeSchedule(
      ClusterState state,
      Store store,
      UndoWindow undoWindow,
      int databases,
      long cycleMillis,
      long firstNanos) {
    this.state = state;
    this.store = store;
    this.undoWindow = undoWindow;
    this.databases = databases;
    this.cycleNanos = cycleMillis * NANOS_PER_MILLI;
    this.dueNanos = firstNanos;
  }

  synchronized boolean isDue(long nowNanos) {
    return nowNanos - dueNanos >= 0;
  }

  /** The range whose turn it is; null if the node has few tombstones. */
  synchronized @Nullable SlotRange take(long nowNanos) {
    if (next == cycle.size() || epoch != state.epoch()) {
      beginCycle();
      dueNanos = nowNanos;
    }
    dueNanos += cycleNanos / Math.max(1, cycle.size());
    return cycle.isEmpty() ? null : cycle.get(next++);
  }

  @GuardedBy("this")
  private void beginCycle() {
    long live = IntStream.range(0, databases).mapToLong(store::size).sum();
    long tombstones = IntStream.range(0, databases).mapToLong(store::tombstones).sum();
    epoch = state.epoch();
    next = 0;
    cycle = List.of();
    // while a flush can be undone, each purge would scan its rows and spare its tombstones
    if (tombstones * IDLE_ROWS_PER_TOMBSTONE > live
        && IntStream.range(0, databases).noneMatch(undoWindow::isOpen)) {
      cycle = SlotRange.plan(state, Set.of());
      long slots =
          IntStream.range(0, Slots.COUNT)
              .filter(slot -> state.replicas(slot).contains(state.self()))
              .count();
      liveRowsPerSlot = (double) live / Math.max(1, slots);
    }
  }

  /** Finds out whether a range has enough tombstones, from the counts in its Merkle trees. */
  void isWorthwhile(SlotRange range, Completion<Boolean> done) {
    double live = liveRowsIn(range);
    store.leaves(
        range.first(),
        range.last(),
        Completions.map(
            done,
            slots ->
                slots.stream().mapToLong(SlotLeaves::tombstones).sum() * ROWS_PER_TOMBSTONE
                    > live));
  }

  private synchronized double liveRowsIn(SlotRange range) {
    return liveRowsPerSlot * range.slots();
  }
}
