package dev.rondo.cluster.placement.movement;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Scheduler;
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

  private final Store store;
  private final Scheduler scheduler;

  /** The runs to drop; the first one is being dropped. */
  @GuardedBy("this")
  private final Deque<SlotRun> runs = new ArrayDeque<>();

  /** Rows that were dropped since the queue was last empty. */
  @GuardedBy("this")
  private long droppedRows;

  /** Whether the queue is empty; read with every write. */
  private volatile boolean done = true;

  SlotClearing(Store store, Scheduler scheduler) {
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

  /** Returns whether slots are left. */
  private synchronized boolean dropped(long rows) {
    runs.remove();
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

    store.dropSlots(
        run.first(),
        run.last(),
        Completions.of(
            rows -> {
              if (dropped(rows)) {
                dropFirst();
              }
            },
            cause -> {
              LOG.warn("rows of slots {} to {} cannot be dropped", run.first(), run.last(), cause);
              var _ = scheduler.schedule(RETRY_MILLIS, this::dropFirst);
            }));
  }
}
