package dev.rondo.storage.rocksdb;

import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/**
 * A limited cache of rows that are equal to the table's, by physical key. A row leaves it when it
 * changes, and returns when the table has the new one. A row may be cached without its contents:
 * the version is small, and enough for the next write without reading the disk.
 *
 * <p>Changed under the key's lock; read without it.
 */
final class EntryCache {
  /** The approximate memory that the map and this class need for one row. */
  private static final int OVERHEAD_BYTES = 240;

  private static final int MAX_SHARE = 16;

  private static final class Cached extends ClockMap.Value {
    final StoredRow row;

    /** An estimate: threads may overwrite each other's updates. */
    int lastUseSecond;

    Cached(StoredRow row, int weightBytes, int lastUseSecond) {
      super(weightBytes);
      this.row = row;
      this.lastUseSecond = lastUseSecond;
    }
  }

  private volatile long maxBytes;
  private final InstantSource clock;
  private volatile ClockMap<Key, Cached> rows = new ClockMap<>();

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
    Cached cached = rows.get(physical);
    if (cached == null) {
      return null;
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
    rows.put(physical, new Cached(kept, weight, lastUseSecond), maxBytes);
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
    rows.remove(physical);
  }

  /** Removes all rows, in constant time. */
  void clear() {
    rows = new ClockMap<>();
  }

  /** How many milliseconds ago a row was used, to about a second; -1 when it is not here. */
  long idleMillis(Key physical) {
    Cached cached = rows.peek(physical);
    return cached == null ? -1 : Math.max(0, nowSecond() - cached.lastUseSecond) * 1000L;
  }

  /** The weight of all rows, in bytes. */
  long weightBytes() {
    return rows.weightBytes();
  }
}
