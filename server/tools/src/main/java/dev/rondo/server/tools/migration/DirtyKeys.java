package dev.rondo.server.tools.migration;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Keys that may have changed since they were copied, each once, in the order of their first change.
 * More of them than fit the memory are remembered as "everything". Thread-safe.
 */
final class DirtyKeys {
  /** The memory overhead per key. */
  private static final int KEY_OVERHEAD_BYTES = 120;

  private final long maxBytes;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition added = lock.newCondition();

  @GuardedBy("lock")
  private final Set<Key> keys = new LinkedHashSet<>();

  @GuardedBy("lock")
  private long bytes;

  @GuardedBy("lock")
  private boolean everything;

  @GuardedBy("lock")
  private boolean functions;

  /**
   * @param maxBytes the most memory that keys may take
   */
  DirtyKeys(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  void add(Key key) {
    addAll(List.of(key));
  }

  void addAll(Collection<Key> more) {
    lock.lock();
    try {
      for (Key key : more) {
        if (!everything && keys.add(key)) {
          bytes += KEY_OVERHEAD_BYTES + key.bytes().length;
        }
      }
      if (bytes > maxBytes) {
        everythingChanged();
      }
      added.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Any key may have changed. */
  void addEverything() {
    lock.lock();
    try {
      everythingChanged();
      functions = true;
      added.signalAll();
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void everythingChanged() {
    everything = true;
    keys.clear();
    bytes = 0;
  }

  void addFunctions() {
    lock.lock();
    try {
      functions = true;
      added.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Returns and clears the flag that any key may have changed. */
  boolean takeEverything() {
    lock.lock();
    try {
      boolean taken = everything;
      everything = false;
      return taken;
    } finally {
      lock.unlock();
    }
  }

  /** Returns and clears the flag that the function libraries have changed. */
  boolean takeFunctions() {
    lock.lock();
    try {
      boolean taken = functions;
      functions = false;
      return taken;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Removes and returns the oldest keys. Copy them after this call, so that a later change adds
   * them again.
   */
  List<Key> take(int most) {
    lock.lock();
    try {
      List<Key> taken = new ArrayList<>();
      for (Iterator<Key> all = keys.iterator(); taken.size() < most && all.hasNext(); ) {
        Key key = all.next();
        all.remove();
        bytes -= KEY_OVERHEAD_BYTES + key.bytes().length;
        taken.add(key);
      }
      return taken;
    } finally {
      lock.unlock();
    }
  }

  /** Forgets everything. */
  void clear() {
    lock.lock();
    try {
      everything = false;
      functions = false;
      keys.clear();
      bytes = 0;
    } finally {
      lock.unlock();
    }
  }

  boolean contains(Key key) {
    lock.lock();
    try {
      return everything || keys.contains(key);
    } finally {
      lock.unlock();
    }
  }

  int size() {
    lock.lock();
    try {
      return keys.size();
    } finally {
      lock.unlock();
    }
  }

  /** Whether the keys use half of the memory limit. */
  boolean isHalfFull() {
    lock.lock();
    try {
      return bytes >= maxBytes / 2;
    } finally {
      lock.unlock();
    }
  }

  /** Whether {@link #take} returns all that has changed. */
  boolean hasOnlyKeys() {
    lock.lock();
    try {
      return !everything && !functions;
    } finally {
      lock.unlock();
    }
  }

  boolean isEmpty() {
    lock.lock();
    try {
      return keys.isEmpty() && !everything && !functions;
    } finally {
      lock.unlock();
    }
  }

  /** Waits until something is added, but not longer than this. */
  void await(long millis) throws InterruptedException {
    lock.lock();
    try {
      long leftNanos = TimeUnit.MILLISECONDS.toNanos(millis);
      while (isEmpty() && leftNanos > 0) {
        leftNanos = added.awaitNanos(leftNanos);
      }
    } finally {
      lock.unlock();
    }
  }
}
