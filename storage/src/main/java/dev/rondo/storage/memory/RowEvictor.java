package dev.rondo.storage.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.bytes.SplitMix;
import dev.rondo.storage.change.DatabaseMap;
import dev.rondo.storage.entry.Body;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Keeps a {@link RowTable} within its budget, on the threads that add rows. It first fills free
 * cells to empty whole slabs, and otherwise evicts what the table on the disk has, by the CLOCK
 * algorithm: a hand passes the cells, and evicts those that were not used since its last turn.
 *
 * <p>Expanded bodies shrink before anything is evicted. Contents are evicted before heads, as long
 * as heads take at most two thirds of the memory: a head is enough for a touch. {@link UnusedRows}
 * evicts the heads that are not worth keeping. Thread-safe; one thread evicts at a time, and the
 * others do not wait for it.
 */
final class RowEvictor {
  /** The cells that the hand passes in a step, which takes tens of microseconds. */
  private static final int STEP_CELLS = 128;

  private static final int STEP_OBJECTS = 8;

  /** How many steps the emptying of a slab of heads counts as. */
  private static final int STEPS_OF_SLAB = 8;

  /** Unless memory is short, slabs are emptied only if more than 1/n of their memory is free. */
  private static final int MAX_FREE_SHARE = 4;

  private final RowTable rows;
  private final Contents contents;
  private final Budget budget;
  private final Watermark watermark;
  private final ReentrantLock lock = new ReentrantLock(true);
  private final UnusedRows unused;

  /** Counts the random choices of a hand. Guarded by the lock, through {@link #locked}. */
  private long draws;

  @GuardedBy("lock")
  private boolean isClosed;

  RowEvictor(RowTable rows, Budget budget, Watermark watermark) {
    this.rows = rows;
    this.contents = rows.contents;
    this.budget = budget;
    this.watermark = watermark;
    this.unused = new UnusedRows(rows, watermark, this::evictContents);
  }

  /** Frees memory until the rows fit the budget, or {@code maxSteps} steps are done. */
  void makeRoom(int maxSteps) {
    for (int left = maxSteps; left > 0 && budget.isExceeded(); ) {
      if (locked(this::compact)) {
        left -= STEPS_OF_SLAB;
      } else {
        left = locked(this::evict) ? left - 1 : 0;
      }
    }
  }

  /** Gives back the slabs that evictions, removals and the collector have emptied in part. */
  void tidy(int maxSteps) {
    drainLost(contents.cached);
    drainLost(contents.expanded);
    for (Cells pool : List.of(rows.heads, contents.cached, contents.expanded)) {
      for (int i = 0;
          i < maxSteps
              && pool.freeBytes() > pool.weightBytes() / MAX_FREE_SHARE
              && locked(() -> pool.compact(this::relocate));
          i++) {}
    }
  }

  private void drainLost(Cells pool) {
    for (Slab lost : pool.takeLost()) {
      lock.lock(); // waits, because nothing else frees these cells
      try {
        if (!isClosed) {
          pool.drain(lost, this::relocate);
        }
      } finally {
        lock.unlock();
      }
    }
  }

  /** See {@link MemoryLimiter#evictUnused}. */
  boolean evictUnused(DatabaseMap databases, int generation, int nowSecond) {
    return unused.evict(databases, generation, nowSecond);
  }

  /** Runs a step unless another thread does; returns whether to go on. */
  private boolean locked(BooleanSupplier step) {
    if (!lock.tryLock()) {
      return false;
    }
    try {
      return !isClosed && step.getAsBoolean();
    } finally {
      lock.unlock();
    }
  }

  private boolean compact() {
    return (!budget.keepsTooMuch() && contents.cached.compact(this::relocate))
        || rows.heads.compact(this::relocate);
  }

  /** Advances one of the hands; each kind loses in proportion to its memory. */
  private boolean evict() {
    if (contents.expanded.weightBytes() > 0 && !budget.keepsTooMuch()) {
      contents.expanded.advanceHand(STEP_CELLS, this::shrink);
      return true;
    }
    long cached = budget.keepsTooMuch() ? 0 : contents.cached.weightBytes();
    long objects = Contents.OBJECT_FACTOR * contents.objectBytes();
    long heads = mayEvictHeads(cached, objects) ? rows.heads.weightBytes() : 0;
    long all = cached + objects + heads;
    if (all == 0) {
      return false;
    }
    long draw = Math.floorMod(SplitMix.mix(++draws), all);
    if (draw < cached) {
      contents.cached.advanceHand(STEP_CELLS, rowHash -> rows.visit(rowHash, this::ageContents));
    } else if (draw < cached + objects) {
      contents.advanceObjectHand(STEP_OBJECTS, rowHash -> rows.visit(rowHash, this::ageContents));
    } else {
      rows.heads.advanceHand(STEP_CELLS, rowHash -> rows.visit(rowHash, this::ageRow));
    }
    return true;
  }

  private void shrink(int rowHash) {
    rows.visit(
        rowHash,
        (head, _, _) -> {
          head.contents(contents.shrink(head.contents(), rowHash));
          return true;
        });
  }

  /** Whether heads take more than their share, or there are few contents that could go instead. */
  private boolean mayEvictHeads(long cachedBytes, long objectBytes) {
    long heads = rows.heads.weightBytes();
    return heads > budget.maxBytes() / 3 * 2 || (cachedBytes == 0 && objectBytes < 2 * heads);
  }

  private boolean ageContents(Head head, RowIndex index, int place) {
    if (!head.ageContents()) {
      unused.contentsEvicted(head.lastUse());
      evictContents(head);
    }
    return true;
  }

  /** Drops a row's contents, if the disk has them; under the latch. */
  void evictContents(Head head) {
    long handle = head.contents();
    if (Contents.isCached(handle) || (Contents.isObject(handle) && areContentsWritten(head))) {
      contents.free(handle);
      head.contents(Contents.NONE);
    }
  }

  private boolean areContentsWritten(Head head) {
    if (watermark.has(head.generation())) {
      return true;
    }
    Body body = head.row().body();
    return body != null && watermark.has(body);
  }

  private boolean ageRow(Head head, RowIndex index, int place) {
    if (head.age() || !watermark.has(head.generation())) {
      return true;
    }
    index.isComplete &= head.is(Head.REMOVED);
    return false;
  }

  private void relocate(int rowHash) {
    rows.visit(
        rowHash,
        (head, index, place) -> {
          head.contents(contents.relocate(head.contents(), rowHash));
          if (rows.heads.slab(head.address).isDraining) {
            index.set(place, rows.heads.copy(head.address, head.capacity(), rowHash));
            rows.heads.free(head.address);
          }
          return true;
        });
  }

  /** Waits for the step in progress, and closes the rows. */
  void close() {
    lock.lock();
    try {
      if (!isClosed) {
        isClosed = true;
        rows.close();
      }
    } finally {
      lock.unlock();
    }
  }
}
