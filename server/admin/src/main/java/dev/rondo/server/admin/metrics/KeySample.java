package dev.rondo.server.admin.metrics;

import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import java.util.EnumMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a sample of a database's keys has shown: their sizes and TTLs, and how many have fields that
 * expire. One thread adds the entries; afterwards any thread may read it.
 */
public final class KeySample {
  private final Map<DataType, SortedMap<Long, Long>> sizes = new EnumMap<>(DataType.class);
  private long keys;
  private long withExpiringFields;
  private long withTtl;
  private double ttlSumMillis;

  /** Counts a live entry. A string that is not loaded counts with its approximate size. */
  public void add(Entry entry, long nowMillis) {
    keys++;
    if (entry.expireAtMillis() != Entry.NO_EXPIRY) {
      withTtl++;
      ttlSumMillis += (double) (entry.expireAtMillis() - nowMillis);
    }
    long size;
    if (!entry.isLoaded()) {
      size = entry.elements().weightBytes();
    } else if (entry.type() != DataType.STRING
        && entry.shownElements() instanceof MapElements all) {
      size = all.size();
      if (entry.type() == DataType.HASH && all.fieldExpiries().firstMillis() != Entry.NO_EXPIRY) {
        withExpiringFields++;
      }
    } else {
      size = entry.stringLength();
    }
    sizes
        .computeIfAbsent(entry.type(), _ -> new TreeMap<>())
        .merge(Long.highestOneBit(size), 1L, Long::sum);
  }

  /** The mean time that the keys with a TTL had left; 0 if there were none. */
  public long averageTtlMillis() {
    return withTtl == 0 ? 0 : Math.round(ttlSumMillis / withTtl);
  }

  /** How many of all keys are hashes with a field that expires. */
  long withExpiringFields(long allKeys) {
    return scaled(withExpiringFields, allKeys);
  }

  /**
   * How many of all keys are of a type, by their length or number of elements, rounded down to a
   * power of two.
   */
  SortedMap<Long, Long> sizes(DataType type, long allKeys) {
    SortedMap<Long, Long> counts = new TreeMap<>(sizes.getOrDefault(type, new TreeMap<>()));
    counts.replaceAll((_, count) -> scaled(count, allKeys));
    counts.values().removeIf(count -> count == 0);
    return counts;
  }

  private long scaled(long count, long allKeys) {
    return count == 0 ? 0 : Math.round((double) count * allKeys / keys);
  }
}
