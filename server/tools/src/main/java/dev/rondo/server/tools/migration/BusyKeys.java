package dev.rondo.server.tools.migration;

import dev.rondo.storage.key.Key;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;

/**
 * Limits how often a large value is copied. Every change copies the whole value, so a busy sorted
 * set would otherwise take all the bandwidth. After a copy the key rests for a time proportional to
 * its size, and its changes are deferred until then. Not thread-safe.
 */
final class BusyKeys {
  /** The most bandwidth that one key takes on average. */
  static final long BYTES_PER_SECOND = 32 << 10;

  /** Smaller values never rest. */
  static final long MIN_BYTES = 16 << 10;

  private final InstantSource clock;
  private final Map<Key, Rest> resting = new HashMap<>();
  private final Queue<Rest> byEnd = new PriorityQueue<>(Comparator.comparingLong(Rest::endMillis));
  private final Set<Key> deferred = new HashSet<>();

  private record Rest(Key key, long endMillis) {}

  BusyKeys(InstantSource clock) {
    this.clock = clock;
  }

  void copied(Key key, long bytes) {
    if (bytes >= MIN_BYTES) {
      Rest rest = new Rest(key, clock.millis() + bytes * 1000 / BYTES_PER_SECOND);
      resting.put(key, rest);
      byEnd.add(rest);
    }
  }

  /** Returns the keys that may be copied now, and defers the others. */
  List<Key> admit(List<Key> changed) {
    List<Key> admitted = new ArrayList<>();
    for (Key key : changed) {
      (resting.containsKey(key) ? deferred : admitted).add(key);
    }
    return admitted;
  }

  boolean isDeferred(Key key) {
    return deferred.contains(key);
  }

  /**
   * Removes and returns the deferred keys whose rest is over.
   *
   * @param all whether to end every rest, for the cutover
   */
  List<Key> takeDue(boolean all) {
    List<Key> due = new ArrayList<>();
    while (!byEnd.isEmpty() && (all || byEnd.element().endMillis() <= clock.millis())) {
      Rest rest = byEnd.remove();
      if (resting.remove(rest.key(), rest) && deferred.remove(rest.key())) {
        due.add(rest.key());
      }
    }
    return due;
  }
}
