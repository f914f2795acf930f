package dev.rondo.cluster.data.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a few {@link RangeMerge}s at a time, because each needs memory, and one for each key,
 * because the next one usually finds nothing left to do. A far merge, from another data centre,
 * takes many slow round trips. It runs concurrently with the near merge of its key, which a read at
 * a LOCAL level may need. Thread-safe.
 */
final class RangeMergeQueue {
  static final int MAX_RUNNING = 4;
  static final int MAX_WAITING_PER_KEY = 32;
  private static final int MAX_WAITING = 4096;

  /** Identifies the merges that run one after the other. */
  record Line(Key key, boolean isFar) {}

  private record Task(
      Line line, boolean isUrgent, Consumer<Completion<Boolean>> merge, Completion<Boolean> done) {}

  @GuardedBy("this")
  private final Set<Line> running = new HashSet<>();

  @GuardedBy("this")
  private final Deque<Task> waiting = new ArrayDeque<>();

  private final Loop starting = new Loop(_ -> startAll());

  /** Whether an urgent merge has to wait for the running one of a key. */
  @SuppressWarnings("GuardedBy") // the lambda runs at once, under the lock
  synchronized boolean delaysOthers(Key key) {
    return waiting.stream()
        .anyMatch(
            task -> task.isUrgent() && (task.line().key().equals(key) || !hasRoom(task.line())));
  }

  /**
   * Runs a merge in its turn; fails with UNAVAILABLE if too many wait.
   *
   * @param isUrgent false for anti-entropy
   */
  void run(
      Line line, boolean isUrgent, Consumer<Completion<Boolean>> merge, Completion<Boolean> done) {
    if (enter(new Task(line, isUrgent, merge, done))) {
      starting.next();
    } else {
      done.failure(ClusterException.unavailable("a large collection is being transferred"));
    }
  }

  private synchronized boolean enter(Task task) {
    return waiting.size() < MAX_WAITING
        && waiting.stream().filter(other -> other.line().equals(task.line())).count()
            < MAX_WAITING_PER_KEY
        && waiting.add(task);
  }

  private void startAll() {
    for (Task task = take(); task != null; task = take()) {
      start(task);
    }
  }

  private synchronized @Nullable Task take() {
    Iterator<Task> tasks = waiting.iterator();
    while (running.size() < MAX_RUNNING && tasks.hasNext()) {
      Task task = tasks.next();
      if (hasRoom(task.line()) && running.add(task.line())) {
        tasks.remove();
        return task;
      }
    }
    return null;
  }

  @GuardedBy("this")
  private boolean hasRoom(Line line) {
    return running.size() < MAX_RUNNING
        && (!line.isFar() || running.stream().filter(Line::isFar).count() < MAX_RUNNING - 1);
  }

  private void start(Task task) {
    task.merge().accept(Completions.after(() -> ended(task), task.done()));
  }

  private void ended(Task task) {
    synchronized (this) {
      running.remove(task.line());
    }
    starting.next();
  }
}
