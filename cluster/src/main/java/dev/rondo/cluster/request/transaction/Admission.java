package dev.rondo.cluster.request.transaction;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.async.Completions;
import dev.rondo.storage.Completion;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many keys the commands of this node's clients lock at once. With more, the commands
 * would mostly abort each other, and locks would end before their writes arrive. A command that
 * waits here has locked nothing, and its deadline has not begun. The limits of the connections
 * bound the queue. Thread-safe.
 */
public final class Admission {
  private record Waiting(int keys, Runnable start) {}

  private final int maxKeys;

  @GuardedBy("this")
  private final Queue<Waiting> queue = new ArrayDeque<>();

  @GuardedBy("this")
  private int openKeys;

  @GuardedBy("this")
  private boolean isStarting;

  public Admission(int maxKeys) {
    this.maxKeys = maxKeys;
  }

  /**
   * Starts a command in its turn. A command counts as at most a quarter of the limit, so that a
   * large one does not block all others.
   *
   * @param start receives the completion to be used instead of {@code done}
   */
  public <T extends @Nullable Object> void run(
      int keys, Completion<T> done, Consumer<Completion<T>> start) {
    int counted = Math.min(keys, maxKeys / 4);
    synchronized (this) {
      queue.add(
          new Waiting(counted, () -> start.accept(Completions.after(() -> ended(counted), done))));
    }
    startMore();
  }

  private void ended(int keys) {
    synchronized (this) {
      openKeys -= keys;
    }
    startMore();
  }

  /**
   * Starts the commands that fit. It loops instead of recursing, because a command may end at once.
   */
  private void startMore() {
    for (Waiting next = next(false); next != null; next = next(true)) {
      next.start().run();
    }
  }

  private synchronized @Nullable Waiting next(boolean continues) {
    if (isStarting && !continues) {
      return null;
    }
    Waiting first = queue.peek();
    isStarting = first != null && openKeys + first.keys() <= maxKeys;
    if (first == null || !isStarting) {
      return null;
    }
    openKeys += first.keys();
    return queue.remove();
  }
}
