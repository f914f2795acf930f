package dev.rondo.cluster.movement;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.Scheduler;
import dev.rondo.cluster.peer.Pacing;
import dev.rondo.cluster.ring.SlotRun;
import dev.rondo.storage.store.Store;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drops rows of slots that do not belong to this node, one run of slots after another. Thread-safe.
 */
final class SlotClearing {
  private static final Logger LOG = LoggerFactory.getLogger(SlotClearing.class);
  private static final int RETRY_MILLIS = 1000;

  /** Fewer rows are dropped without a pause, because a new node waits for its empty slots. */
  private static final int MANY_ROWS = 10_000;

  /** The slots between two pauses. */
  private static final int SMALL_STEP_SLOTS = 8;

  private final Store store;
  private final Scheduler scheduler;
  private final Pacing pacing;

  /** The runs to drop; the first one is being dropped. */
  @GuardedBy("this")
  private final Deque<SlotRun> runs = new ArrayDeque<>();

  /** Rows that were dropped since the queue was last empty. */
  @GuardedBy("this")
  private long droppedRows;

  /** Whether the queue is empty; read with every write. */
  private volatile boolean done = true;

  SlotClearing(Store store, Scheduler scheduler, Pacing pacing) {
    this.pacing = pacing;
    this.store = store;
    this.scheduler = scheduler;
  }

  void clear(List<SlotRun> more) {
    if (more.isEmpty()) {
      return;
    }
    boolean begins;
    synchronized (this) {
      begins = runs.isEmpty();
      runs.addAll(more);
      done = false;
    }
    if (begins) {
      dropFirst();
    }
  }

  boolean isDone() {
    return done;
  }

  boolean contains(int slot) {
    return !done && isAmongThem(slot);
  }

  private synchronized boolean isAmongThem(int slot) {
    for (SlotRun run : runs) {
      if (run.first() <= slot && slot <= run.last()) {
        return true;
      }
    }
    return false;
  }

  private synchronized SlotRun first() {
    return runs.getFirst();
  }

  private synchronized boolean hasDroppedMany() {
    return droppedRows >= MANY_ROWS;
  }

  /** Returns whether slots are left. */
  private synchronized boolean dropped(int lastSlot, long rows) {
    SlotRun run = runs.remove();
    if (lastSlot < run.last()) {
      runs.addFirst(new SlotRun(lastSlot + 1, run.last()));
    }
    droppedRows += rows;
    if (runs.isEmpty()) {
      if (droppedRows > 0) {
        LOG.info("dropped {} rows of slots that are not this node's", droppedRows);
      }
      droppedRows = 0;
      done = true;
    }
    return !done;
  }

  private void dropFirst() {
    SlotRun run = first();

    boolean yields = hasDroppedMany() && pacing.yields();
    int lastSlot = yields ? Math.min(run.last(), run.first() + SMALL_STEP_SLOTS - 1) : run.last();
    long beganMillis = pacing.timers().monotonicMillis();
    store.dropSlots(
        run.first(),
        lastSlot,
        Completions.of(
            rows -> {
              if (!dropped(lastSlot, rows)) {
                return;
              }
              if (yields) {
                pacing.next(beganMillis, this::dropFirst);
              } else {
                dropFirst();
              }
            },
            cause -> {
              LOG.warn("rows of slots {} to {} cannot be dropped", run.first(), run.last(), cause);
              var unused = scheduler.schedule(RETRY_MILLIS, this::dropFirst);
            }));
  }
}
