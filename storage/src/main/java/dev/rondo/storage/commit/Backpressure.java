package dev.rondo.storage.commit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.threads.StoreThreads;
import dev.rondo.storage.threads.StoreThreads.Task;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Delays changes when the disk cannot keep up. While the memory for the log's next batch or for
 * changed rows is full, changes are parked without blocking a thread, and continue in order when
 * there is room. They fail if too many are parked, or if the table cannot be written: then the wait
 * would be unbounded.
 *
 * <p>A checkpoint may {@linkplain #pause pause} changes in the same way.
 */
public final class Backpressure {
  private static final int MAX_PARKED = 65_536;

  /** The disk counts as stalled after this time without room for any change. */
  private static final int STALLED_SECONDS = 5;

  private final BooleanSupplier isFull;
  private final StoreThreads threads;
  private final LongAdder parkedEver = new LongAdder();

  @GuardedBy("parked")
  private final Queue<Task> parked = new ArrayDeque<>();

  private final AtomicInteger fullSeconds = new AtomicInteger();
  private volatile boolean waiting;
  private volatile boolean isPaused;

  /** Why the table cannot be written; null while it can. */
  private volatile @Nullable StoreException tableFailure;

  /**
   * @param isFull whether changes have to wait
   */
  public Backpressure(BooleanSupplier isFull, StoreThreads threads) {
    this.isFull = isFull;
    this.threads = threads;
  }

  /** Whether changes have to wait. */
  public boolean isFull() {
    return isPaused || isFull.getAsBoolean();
  }

  /** Makes changes wait until {@link #resume}, even if there is room. */
  public void pause() {
    isPaused = true;
  }

  public boolean isPaused() {
    return isPaused;
  }

  /** Ends the pause, if there is one. For the thread that began it. */
  public void resume() {
    if (isPaused) {
      synchronized (parked) { // a change that has seen the pause is parked before the release
        isPaused = false;
      }
      release();
    }
  }

  /** Parks a change if it has to wait; false when it may continue. */
  public boolean park(Task change) {
    if (!isFull()) {
      return false;
    }
    synchronized (parked) {
      if (!isFull()) {
        return false;
      }
      if (tableFailure == null && parked.size() < MAX_PARKED) {
        parked.add(change);
        parkedEver.increment();
        waiting = true;
        return true;
      }
    }
    StoreException failure = tableFailure;
    change.fail(
        failure == null
            ? StoreException.overloaded("too many changes wait for the disk")
            : failure);
    return true;
  }

  public boolean hasParked() {
    return waiting;
  }

  /** To be called once per second. */
  public void secondPassed() {
    fullSeconds.updateAndGet(seconds -> isFull() ? Math.min(seconds + 1, STALLED_SECONDS) : 0);
  }

  /** Whether changes have had to wait for several seconds, so the disk seems to hang. */
  public boolean isStalled() {
    return fullSeconds.get() == STALLED_SECONDS;
  }

  /** Called when changed rows were written to the table, which makes room for parked changes. */
  public void tableWritten() {
    tableFailure = null;
    release();
  }

  /**
   * Called when writing the table has failed. Changed rows stay in memory until a later attempt
   * succeeds, so parked changes fail if there is no room.
   */
  public void tableFailed(StoreException cause) {
    StoreException reason =
        StoreException.diskFull("changed rows cannot be written: " + cause.getMessage());
    tableFailure = reason;
    if (isFull()) {
      fail(reason);
    }
  }

  /** How many changes had to wait, since start. */
  public long parkedEver() {
    return parkedEver.sum();
  }

  /**
   * Lets parked changes continue if there is room. If there is none, they stay: each would only be
   * parked again and ask for another commit.
   */
  public void release() {
    while (!isFull()) {
      fullSeconds.set(0);
      Task next = poll();
      if (next == null) {
        return;
      }
      threads.execute(next);
    }
  }

  /** Fails all parked changes, because nothing more will be written. */
  public void fail(StoreException reason) {
    Task next = poll();
    while (next != null) {
      next.fail(reason);
      next = poll();
    }
  }

  private @Nullable Task poll() {
    if (!waiting) {
      return null;
    }
    synchronized (parked) {
      Task next = parked.poll();
      waiting = !parked.isEmpty();
      return next;
    }
  }
}
