package dev.rondo.cluster.request.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.TreeSet;

/**
 * The transactions that this node has answered at their commits, and whose effects are in flight.
 * Each ends by the deadline of its writes, so no task waits longer. Thread-safe.
 */
final class PendingEffects {
  private record Waiter(long upTo, Runnable task) {}

  @GuardedBy("this")
  private final NavigableSet<Long> open = new TreeSet<>();

  @GuardedBy("this")
  private final Queue<Waiter> waiters = new ArrayDeque<>();

  @GuardedBy("this")
  private long last;

  /** Registers a transaction, and returns the number to pass to {@link #end}. */
  synchronized long begin() {
    open.add(++last);
    return last;
  }

  void end(long number) {
    List<Runnable> due = new ArrayList<>(0);
    synchronized (this) {
      open.remove(number);
      while (!waiters.isEmpty() && open.floor(waiters.element().upTo()) == null) {
        due.add(waiters.remove().task());
      }
    }
    due.forEach(Runnable::run);
  }

  /**
   * Runs a task once all transactions that are pending now have ended. Later ones do not delay it.
   */
  void await(Runnable task) {
    synchronized (this) {
      if (!open.isEmpty()) {
        waiters.add(new Waiter(last, task));
        return;
      }
    }
    task.run();
  }
}
