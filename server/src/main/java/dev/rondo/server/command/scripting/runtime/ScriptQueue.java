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
 * Scripts that wait for a thread, and those that run. Scripts of one slot run one after the other,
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

    /** The slot of the first key; tasks without keys wait for no other. */
    default int slot() {
      return keys().isEmpty() ? -1 : keys().iterator().next().slot();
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

  /** Adds a task; returns false if too many wait. */
  boolean add(Task task) {
    if (waitingCount == MAX_WAITING) {
      return false;
    }
    waitingCount++;
    waiting.computeIfAbsent(task.slot(), slot -> new ArrayDeque<>()).add(task);
    return true;
  }

  /** Adds a task before the others of its slot. */
  void addFirst(Task task) {
    waitingCount++;
    waiting.computeIfAbsent(task.slot(), slot -> new ArrayDeque<>()).addFirst(task);
  }

  /** The first tasks that wait for a slot. */
  List<Task> first(int slot, int max) {
    Deque<Task> ofSlot = waiting.get(slot);
    return ofSlot == null ? List.of() : ofSlot.stream().limit(max).toList();
  }

  /** Removes a waiting task; returns false if it does not wait. */
  boolean withdraw(Task task) {
    Deque<Task> ofSlot = waiting.get(task.slot());
    if (ofSlot == null || !ofSlot.remove(task)) {
      return false;
    }
    if (ofSlot.isEmpty()) {
      waiting.remove(task.slot());
    }
    waitingCount--;
    return true;
  }

  /** Whether a task could run now. */
  boolean hasNext() {
    return waiting.entrySet().stream()
        .anyMatch(each -> next(each.getKey(), each.getValue()) != null);
  }

  /** Returns the next task and flags it as running; null for none. Slots are served round-robin. */
  @Nullable Task next() {
    Task next = null;
    for (Map.Entry<Integer, Deque<Task>> each : waiting.entrySet()) {
      next = next(each.getKey(), each.getValue());
      if (next != null) {
        break;
      }
    }
    if (next != null) {
      int slot = next.slot();
      Deque<Task> ofSlot = Objects.requireNonNull(waiting.remove(slot));
      ofSlot.remove(next);
      if (!ofSlot.isEmpty()) {
        waiting.put(slot, ofSlot);
      }
      waitingCount--;
      running.add(next);
    }
    return next;
  }

  private @Nullable Task next(int slot, Deque<Task> ofSlot) {
    List<Task> before = slot < 0 ? List.of() : running(slot);
    if (before.isEmpty()) {
      return ofSlot.peek();
    }
    if (!before.stream().allMatch(isSlow)) {
      return null;
    }
    return ofSlot.stream()
        .filter(task -> before.stream().allMatch(other -> areApart(task, other)))
        .findFirst()
        .orElse(null);
  }

  List<Task> running(int slot) {
    List<Task> ofSlot = new ArrayList<>(1);
    for (Task task : running) {
      if (task.slot() == slot) {
        ofSlot.add(task);
      }
    }
    return ofSlot;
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
    return waiter.slot() == obstacle.slot() && !areApart(waiter, obstacle);
  }

  /** Removes the waiting tasks that fulfil a condition. */
  List<Task> remove(Predicate<Task> condition) {
    List<Task> removed = new ArrayList<>();
    Iterator<Deque<Task>> slots = waiting.values().iterator();
    while (slots.hasNext()) {
      Deque<Task> ofSlot = slots.next();
      ofSlot.removeIf(task -> condition.test(task) && removed.add(task));
      if (ofSlot.isEmpty()) {
        slots.remove();
      }
    }
    waitingCount -= removed.size();
    return removed;
  }
}
