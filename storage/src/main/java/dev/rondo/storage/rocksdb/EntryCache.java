package dev.rondo.storage.rocksdb;

import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A limited cache of rows that are equal to the table's, by physical key. A row leaves it when it
 * changes, and returns when the table has the new one. A row may be cached without its contents:
 * the version is small, and enough for the next write without reading the disk.
 *
 * <p>Eviction follows the generalized CLOCK algorithm: a hand walks around the map, lowers the use
 * count of each row, and evicts a row whose count is zero. So a hit takes no lock and reorders no
 * list.
 *
 * <p>Changed under the key's lock; read without it.
 */
final class EntryCache {
  /** The approximate memory that the map and this class need for one row. */
  private static final int OVERHEAD_BYTES = 240;

  private static final int MAX_SHARE = 16;

  /** A row that was used often survives so many turns of the hand. */
  private static final int MAX_USES = 3;

  /** The hand passes at most so many rows for one eviction, because event loops evict, too. */
  private static final int MAX_PASSED = 64;

  private static final class Cached {
    final StoredRow row;
    final int weightBytes;

    // estimates: threads may overwrite each other's updates
    int lastUseSecond;
    int uses = 1;

    Cached(StoredRow row, int weightBytes, int lastUseSecond) {
      this.row = row;
      this.weightBytes = weightBytes;
      this.lastUseSecond = lastUseSecond;
    }
  }

  /** The map with its weight and its hand, which are replaced together. */
  private static final class Rows {
    final Map<Key, Cached> byKey = new ConcurrentHashMap<>();
    final AtomicLong weightBytes = new AtomicLong();
    private Iterator<Map.Entry<Key, Cached>> hand = Collections.emptyIterator();

    /** Evicts rows until they fit a limit, or until so many bytes are free. */
    void evict(long limitBytes, long enoughBytes) {
      long freed = 0;
      while (freed < enoughBytes && weightBytes.get() > limitBytes) {
        Map.Entry<Key, Cached> victim = nextVictim();
        if (victim == null) {
          return;
        }
        if (byKey.remove(victim.getKey(), victim.getValue())) {
          freed += victim.getValue().weightBytes;
          weightBytes.addAndGet(-victim.getValue().weightBytes);
        }
      }
    }

    private synchronized Map.@Nullable Entry<Key, Cached> nextVictim() {
      for (int passed = 0; ; passed++) {
        if (!hand.hasNext()) {
          hand = byKey.entrySet().iterator();
          if (!hand.hasNext()) {
            return null;
          }
        }
        Map.Entry<Key, Cached> next = hand.next();
        if (next.getValue().uses-- <= 0 || passed == MAX_PASSED) {
          return next;
        }
      }
    }
  }

  private volatile long maxBytes;
  private final InstantSource clock;
  private volatile Rows rows = new Rows();

  EntryCache(long maxBytes, InstantSource clock) {
    this.maxBytes = maxBytes;
    this.clock = clock;
  }

  /** Changes how much memory the rows may take. */
  void resize(long bytes) {
    maxBytes = bytes;
    rows.evict(bytes, weightBytes() - bytes);
  }

  /**
   * The row, or null when it is not here.
   *
   * @param isUse whether the contents will be used
   */
  @Nullable StoredRow get(Key physical, boolean isUse) {
    Cached cached = rows.byKey.get(physical);
    if (cached == null) {
      return null;
    }
    if (cached.uses < MAX_USES) {
      cached.uses++;
    }
    if (isUse) {
      int now = nowSecond();
      if (cached.lastUseSecond != now) {
        cached.lastUseSecond = now;
      }
    }
    return cached.row;
  }

  /** A row was read from the disk and has not changed since. */
  void loaded(Key physical, StoredRow row) {
    put(physical, row, nowSecond());
  }

  /**
   * A row was written to the table.
   *
   * @param lastUseSecond when it was last used, in seconds since 1970
   */
  void put(Key physical, StoredRow row, int lastUseSecond) {
    StoredRow kept = fits(physical, row) ? row : row.unloaded();
    int weight = (int) weigh(physical, kept);
    Rows current = rows;
    Cached replaced = current.byKey.put(physical, new Cached(kept, weight, lastUseSecond));
    current.weightBytes.addAndGet(weight - (replaced == null ? 0L : replaced.weightBytes));
    current.evict(maxBytes, weight);
  }

  /** Whether a row is small enough to be kept here with its contents. */
  boolean fits(Key physical, StoredRow row) {
    return weigh(physical, row) <= Math.min(maxBytes / MAX_SHARE, Integer.MAX_VALUE);
  }

  /** Whether a row can be added without evicting another one. */
  boolean hasRoomFor(Key physical, StoredRow row) {
    return weightBytes() + weigh(physical, row) <= maxBytes;
  }

  private static long weigh(Key physical, StoredRow row) {
    return OVERHEAD_BYTES + physical.bytes().length + row.entry().weightBytes();
  }

  private int nowSecond() {
    return (int) (clock.millis() / 1000);
  }

  void remove(Key physical) {
    Rows current = rows;
    Cached removed = current.byKey.remove(physical);
    if (removed != null) {
      current.weightBytes.addAndGet(-removed.weightBytes);
    }
  }

  /** Removes all rows, in constant time. */
  void clear() {
    rows = new Rows();
  }

  /** How many milliseconds ago a row was used, to about a second; -1 when it is not here. */
  long idleMillis(Key physical) {
    Cached cached = rows.byKey.get(physical);
    return cached == null ? -1 : Math.max(0, nowSecond() - cached.lastUseSecond) * 1000L;
  }

  /** The weight of all rows, in bytes. */
  long weightBytes() {
    return rows.weightBytes.get();
  }
}
