package dev.rondo.storage.rocksdb;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/**
 * A limited cache of rows that are equal to the table's, by physical key. A changed row stays here,
 * but is not used until the table has the new one. For keys that are written but not read, only the
 * version is cached: it is small, and enough for the next write without reading the disk.
 *
 * <p>Changed under the key's lock; read without it.
 */
final class EntryCache {
  /** The approximate memory that Caffeine and this class need for one row. */
  private static final int OVERHEAD_BYTES = 240;

  private static final int MAX_SHARE = 16;

  private static final class Cached {
    final StoredRow row;
    final int weightBytes;
    volatile int lastUseSecond;

    Cached(StoredRow row, int weightBytes, int lastUseSecond) {
      this.row = row;
      this.weightBytes = weightBytes;
      this.lastUseSecond = lastUseSecond;
    }
  }

  private volatile long maxBytes;
  private final InstantSource clock;
  private volatile Cache<Key, Cached> rows;

  EntryCache(long maxBytes, InstantSource clock) {
    this.maxBytes = maxBytes;
    this.clock = clock;
    this.rows = newCache();
  }

  private Cache<Key, Cached> newCache() {
    return Caffeine.newBuilder()
        .maximumWeight(maxBytes)
        .weigher((Key key, Cached cached) -> cached.weightBytes)
        .executor(Runnable::run)
        .build();
  }

  /** Changes how much memory the rows may take. */
  void resize(long bytes) {
    if (bytes != maxBytes) {
      maxBytes = bytes;
      rows.policy().eviction().ifPresent(eviction -> eviction.setMaximum(bytes));
    }
  }

  /**
   * The row, or null when it is not here.
   *
   * @param isUse whether the contents will be used
   */
  @Nullable StoredRow get(Key physical, boolean isUse) {
    Cached cached = rows.getIfPresent(physical);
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
    rows.put(physical, new Cached(kept, (int) weigh(physical, kept), lastUseSecond));
  }

  /** Whether a row is small enough to be kept here with its contents. */
  boolean fits(Key physical, StoredRow row) {
    return weigh(physical, row) <= Math.min(maxBytes / MAX_SHARE, Integer.MAX_VALUE);
  }

  private static long weigh(Key physical, StoredRow row) {
    return OVERHEAD_BYTES + physical.bytes().length + row.entry().weightBytes();
  }

  private int nowSecond() {
    return (int) (clock.millis() / 1000);
  }

  void remove(Key physical) {
    rows.invalidate(physical);
  }

  /** Removes all rows, in constant time. */
  void clear() {
    rows = newCache();
  }

  /** How many milliseconds ago a row was used, to about a second; -1 when it is not here. */
  long idleMillis(Key physical) {
    Cached cached = rows.policy().getIfPresentQuietly(physical);
    return cached == null ? -1 : Math.max(0, nowSecond() - cached.lastUseSecond) * 1000L;
  }

  /** The weight of all rows, in bytes. */
  long weightBytes() {
    return rows.policy().eviction().map(e -> e.weightedSize().orElse(0)).orElse(0L);
  }
}
