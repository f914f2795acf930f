package dev.rondo.storage.rocksdb;

import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * The expiry index of rows that are not in the table yet. A short session expires here, and never
 * reaches the table. Thread-safe.
 */
final class ExpiryQueue {
  private final PriorityQueue<Due> places =
      new PriorityQueue<>(Comparator.comparingLong(Due::millis));

  /**
   * A place in the index.
   *
   * @param millis milliseconds since 1970
   * @param key the physical key
   */
  record Due(long millis, Key key) {}

  synchronized void add(long millis, Key physical) {
    places.add(new Due(millis, physical));
  }

  /** Removes and returns the earliest entries before a time, at most so many. */
  synchronized List<Due> take(long beforeMillis, int maxPlaces) {
    List<Due> taken = new ArrayList<>();
    Due first = places.peek();
    while (first != null && first.millis() < beforeMillis && taken.size() < maxPlaces) {
      taken.add(places.remove());
      first = places.peek();
    }
    return taken;
  }
}
