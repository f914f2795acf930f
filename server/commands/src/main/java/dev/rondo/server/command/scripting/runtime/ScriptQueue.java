package dev.rondo.server.command.scripting.runtime;

import dev.rondo.storage.key.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Scripts that wait for a thread, and those that run. Scripts of one lane run one after the other,
 * because they are likely to change the same keys and would then have to run twice. But a script
 * does not wait for a slow one that declares other keys. Not thread-safe.
 */
final class ScriptQueue {
  /** A last resort: a client has only a few scripts open, and the rest wait in its socket. */
  private static final int MAX_WAITING = 1_000_000;

  /** A task for a script thread. */
  interface Task extends Runnable {
    /** The declared keys. */
    Collection<Key> keys();

    /** What runs. */
    Execution execution();

    /** Called instead of {@code run} when the task will not run. */
    void refuse(RuntimeException why);

    /** Whether it runs at a LOCAL level. */
    default boolean isLocal() {
      return false;
    }

    /** The task's queue; tasks without keys wait for no other. */
    default int lane() {
      return keys().isEmpty() ? -1 : laneOf(keys().iterator().next().slot(), isLocal());
    }
  }

  private final Predicate<Task> isSlow;
  private final Map<Integer, Deque<Task>> waiting = new LinkedHashMap<>();
  private final List<Task> running = new ArrayList<>();
  private int waitingCount;

  /**
   * @param isSlow whether a running task takes long
   */
  ScriptQueue(Predicate<Task> isSlow) {
    this.isSlow = isSlow;
  }

  /**
   * The lane of the scripts whose first key is in a slot. Those at LOCAL levels have their own,
   * because the others may wait for the WAN.
   */
  static int laneOf(int slot, boolean isLocal) {
    return 2 * slot + (isLocal ? 1 : 0);
  }

  /** Adds a task; returns false if too many wait. */
  boolean add(Task task) {
    if (waitingCount == MAX_WAITING) {
      return false;
    }
    waitingCount++;
    waiting.computeIfAbsent(task.lane(), _ -> new ArrayDeque<>()).add(task);
    return true;
  }

  /** Adds a task before the others of its lane. */
  void addFirst(Task task) {
    waitingCount++;
    waiting.computeIfAbsent(task.lane(), _ -> new ArrayDeque<>()).addFirst(task);
  }

  /** The first tasks that wait in a lane. */
  List<Task> first(int lane, int max) {
    Deque<Task> ofLane = waiting.get(lane);
    return ofLane == null ? List.of() : ofLane.stream().limit(max).toList();
  }

  /** Removes a waiting task; returns false if it does not wait. */
  boolean withdraw(Task task) {
    Deque<Task> ofLane = waiting.get(task.lane());
    if (ofLane == null || !ofLane.remove(task)) {
      return false;
    }
    if (ofLane.isEmpty()) {
      waiting.remove(task.lane());
    }
    waitingCount--;
    return true;
  }

  /** Whether a task could run now. */
  boolean hasNext() {
    return waiting.entrySet().stream()
        .anyMatch(each -> next(each.getKey(), each.getValue()) != null);
  }

  /** Returns the next task and flags it as running; null for none. Lanes are served round-robin. */
  @Nullable Task next() {
    Task next = null;
    for (Map.Entry<Integer, Deque<Task>> each : waiting.entrySet()) {
      next = next(each.getKey(), each.getValue());
      if (next != null) {
        break;
      }
    }
    if (next != null) {
      int lane = next.lane();
      Deque<Task> ofLane = Objects.requireNonNull(waiting.remove(lane));
      ofLane.remove(next);
      if (!ofLane.isEmpty()) {
        waiting.put(lane, ofLane);
      }
      waitingCount--;
      running.add(next);
    }
    return next;
  }

  private @Nullable Task next(int lane, Deque<Task> ofLane) {
    List<Task> before = lane < 0 ? List.of() : running(lane);
    if (before.isEmpty()) {
      return ofLane.peek();
    }
    if (!before.stream().allMatch(isSlow)) {
      return null;
    }
    return ofLane.stream()
        .filter(task -> before.stream().allMatch(other -> areApart(task, other)))
        .findFirst()
        .orElse(null);
  }

  List<Task> running(int lane) {
    List<Task> ofLane = new ArrayList<>(1);
    for (Task task : running) {
      if (task.lane() == lane) {
        ofLane.add(task);
      }
    }
    return ofLane;
  }

  private static boolean areApart(Task one, Task other) {
    return Collections.disjoint(one.keys(), other.keys());
  }

  /** A task has run. */
  void ended(Task task) {
    running.remove(task);
  }

  /** A running task that a new one has to wait for; null for none. */
  @Nullable Task obstacle(Task task) {
    return running.stream().filter(other -> waitsFor(task, other)).findFirst().orElse(null);
  }

  /** Whether a task has to wait for one that runs, even if that is slow. */
  boolean waitsFor(Task waiter, Task obstacle) {
    return waiter.lane() == obstacle.lane() && !areApart(waiter, obstacle);
  }

  /** Removes the waiting tasks that fulfil a condition. */
  List<Task> remove(Predicate<Task> condition) {
    List<Task> removed = new ArrayList<>();
    Iterator<Deque<Task>> lanes = waiting.values().iterator();
    while (lanes.hasNext()) {
      Deque<Task> ofLane = lanes.next();
      ofLane.removeIf(task -> condition.test(task) && removed.add(task));
      if (ofLane.isEmpty()) {
        lanes.remove();
      }
    }
    waitingCount -= removed.size();
    return removed;
  }
}
