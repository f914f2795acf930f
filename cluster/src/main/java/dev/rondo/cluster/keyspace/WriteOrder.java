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
    private volatile boolean isDue;
    private volatile boolean isEnded;
    private @Nullable Runnable waiting;

    /** Whether all earlier writes have taken effect or failed. */
    public boolean isDue() {
      return isDue;
    }

    /** Runs a task as soon as it {@link #isDue}, instead of one that was given before. */
    public void whenDue(Runnable task) {
      synchronized (WriteOrder.this) {
        if (!isDue) {
          waiting = task;
          return;
        }
      }
      task.run();
    }

    /** The write has taken effect or failed; later ones may run on this thread. Idempotent. */
    public void end() {
      if (!isEnded) {
        isEnded = true;
        advance();
      }
    }
  }

  /** The turn of the client's next write. */
  public synchronized Turn next() {
    Turn turn = new Turn();
    turn.isDue = open.isEmpty();
    open.add(turn);
    return turn;
  }

  /** Whether no turn is open. */
  public synchronized boolean isIdle() {
    return open.isEmpty();
  }

  /** A loop on one thread, because each of a thousand writes may end at once. */
  private void advance() {
    for (Runnable task = nextTask(false); task != null; task = nextTask(true)) {
      task.run();
    }
    if (isIdle()) {
      whenIdle.run();
    }
  }

  private synchronized @Nullable Runnable nextTask(boolean continues) {
    if (isAdvancing && !continues) {
      return null;
    }
    Turn first = open.peek();
    while (first != null && first.isEnded) {
      open.remove();
      first.isDue = true;
      first = open.peek();
    }
    Runnable task = first == null ? null : first.waiting;
    if (first != null) {
      first.isDue = true;
      first.waiting = null;
    }
    isAdvancing = task != null;
    return task;
  }
}
