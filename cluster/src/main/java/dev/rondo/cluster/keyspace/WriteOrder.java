package dev.rondo.cluster.keyspace;

import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Lets the writes of one client take effect on this node in the order in which it sent them,
 * although each may wait for the disk, a lease or a claim. Thread-safe.
 */
public final class WriteOrder {
  private final Runnable whenIdle;

  // Guarded by this.
  private final Queue<Turn> open = new ArrayDeque<>(1);
  private boolean isAdvancing;

  /**
   * @param whenIdle runs when the last open turn has ended
   */
  public WriteOrder(Runnable whenIdle) {
    this.whenIdle = whenIdle;
  }

  /** The place of one write; must be ended. */
  public final class Turn {
    /** Whether it was not due from the beginning; only then {@link #hasBecomeDue} is used. */
    private final boolean follows;

    private volatile boolean hasBecomeDue;

    /** Changed under the order's lock. */
    private boolean isEnded;

    private @Nullable Runnable waiting;

    private Turn(boolean follows) {
      this.follows = follows;
    }

    private void becomeDue() {
      if (follows) {
        hasBecomeDue = true;
      }
    }

    /** Whether all earlier writes have taken effect or failed. */
    public boolean isDue() {
      return !follows || hasBecomeDue;
    }

    /** Runs a task as soon as it {@link #isDue}, instead of one that was given before. */
    public void whenDue(Runnable task) {
      synchronized (WriteOrder.this) {
        if (!isDue()) {
          waiting = task;
          return;
        }
      }
      task.run();
    }

    /** The write has taken effect or failed; later ones may run on this thread. Idempotent. */
    public void end() {
      if (!isEnded) {
        advance(this);
      }
    }
  }

  /** The turn of the client's next write. */
  public synchronized Turn next() {
    Turn turn = new Turn(!open.isEmpty());
    open.add(turn);
    return turn;
  }

  /** Whether no turn is open. */
  public synchronized boolean isIdle() {
    return open.isEmpty();
  }

  /** A loop on one thread, because each of a thousand writes may end at once. */
  private void advance(Turn ended) {
    for (Runnable task = nextTask(ended); task != null; task = nextTask(null)) {
      task.run();
    }
  }

  /**
   * @param ended null if the calling thread is advancing already
   */
  private @Nullable Runnable nextTask(@Nullable Turn ended) {
    synchronized (this) {
      if (ended != null) {
        ended.isEnded = true;
        if (isAdvancing) {
          return null;
        }
      }
      Turn first = open.peek();
      while (first != null && first.isEnded) {
        open.remove().becomeDue();
        first = open.peek();
      }
      Runnable task = first == null ? null : first.waiting;
      isAdvancing = task != null;
      if (first != null) {
        first.becomeDue();
        first.waiting = null;
        return task;
      }
    }
    whenIdle.run();
    return null;
  }
}
