package dev.rondo.storage.pages;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The map of a cache that evicts by the generalized CLOCK algorithm: a hand walks around the map,
 * lowers the use count of each value, and evicts a value whose count is zero. So a hit takes no
 * lock and reorders no list. Thread-safe.
 *
 * <p>A hit changes no list. Reordering a list, as Caffeine does, costs up to a quarter of a GET. A
 * new page must displace the one that it replaces, however often that was read. The cost: reading
 * all keys once displaces more of the cache than with W-TinyLFU.
 */
final class ClockMap<K, V extends ClockMap.Value> {

  /** How many turns of the hand a value survives that was used often. */
  private static final int MAX_USES = 3;

  /** The most values that the hand passes for one eviction, because event loops evict, too. */
  private static final int MAX_PASSED = 64;

  /** What the map knows of a value. */
  abstract static class Value {
    final int weightBytes;

    /** An estimate: threads may overwrite each other's updates. */
    int uses = 1;

    Value(int weightBytes) {
      this.weightBytes = weightBytes;
    }
  }

  private final Map<K, V> byKey = new ConcurrentHashMap<>();
  private final AtomicLong weightBytes = new AtomicLong();

  @GuardedBy("this")
  private Iterator<Map.Entry<K, V>> hand = Collections.emptyIterator();

  /** The value of a key, which counts as a use; null for none. */
  @Nullable V get(K key) {
    V value = byKey.get(key);
    if (value != null && value.uses < MAX_USES) {
      value.uses++;
    }
    return value;
  }

  /** Adds a value, and evicts as much if all values exceed a limit. */
  void put(K key, V value, long limitBytes) {
    V replaced = byKey.put(key, value);
    weightBytes.addAndGet(value.weightBytes - (replaced == null ? 0L : replaced.weightBytes));
    evict(limitBytes, value.weightBytes);
  }

  void remove(K key) {
    V removed = byKey.remove(key);
    if (removed != null) {
      weightBytes.addAndGet(-removed.weightBytes);
    }
  }

  long weightBytes() {
    return weightBytes.get();
  }

  /** Evicts values until they fit a limit, or until {@code enoughBytes} are free. */
  void evict(long limitBytes, long enoughBytes) {
    long freed = 0;
    while (freed < enoughBytes && weightBytes.get() > limitBytes) {
      Map.Entry<K, V> victim = nextVictim();
      if (victim == null) {
        return;
      }
      if (byKey.remove(victim.getKey(), victim.getValue())) {
        freed += victim.getValue().weightBytes;
        weightBytes.addAndGet(-victim.getValue().weightBytes);
      }
    }
  }

  private synchronized Map.@Nullable Entry<K, V> nextVictim() {
    for (int passed = 0; ; passed++) {
      if (!hand.hasNext()) {
        hand = byKey.entrySet().iterator();
        if (!hand.hasNext()) {
          return null;
        }
      }
      Map.Entry<K, V> next = hand.next();
      if (next.getValue().uses-- <= 0 || passed == MAX_PASSED) {
        return next;
      }
    }
  }
}
