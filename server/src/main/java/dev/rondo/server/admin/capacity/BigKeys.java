package dev.rondo.server.admin.capacity;

import dev.rondo.cluster.data.replica.PutListener;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.key.Key;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the largest values that were written to this node's copies since its start, by clients
 * and other nodes. Limited: if there are too many, the smaller ones are dropped.
 *
 * <p>Thread-safe.
 */
public final class BigKeys implements PutListener {
  /** Smaller values are ignored. */
  static final long MIN_BYTES = 64 << 10;

  static final int MAX_KEYS = 256;

  /** Longer keys are not kept. */
  private static final int MAX_KEY_BYTES = 1024;

  private final Map<Key, BigKey> found = new ConcurrentHashMap<>();
  private volatile long minBytes = MIN_BYTES;

  /**
   * A large value.
   *
   * @param bytes its approximate size in memory
   * @param elements how many it has; 1 for a string
   */
  public record BigKey(Key key, DataType type, long bytes, int elements) {}

  @Override
  public boolean isListening() {
    return true;
  }

  @Override
  public boolean wants(@Nullable Entry written) {
    return !found.isEmpty() || (written != null && written.elements().weightBytes() >= minBytes);
  }

  @Override
  public void put(Key key, Entry entry) {
    if (!entry.isLoaded()) {
      // only the expiry is new
      return;
    }
    long bytes = entry.elements().weightBytes();
    if (bytes >= minBytes && key.bytes().length <= MAX_KEY_BYTES) {
      boolean isString = entry.type() == DataType.STRING;
      int count =
          !isString && entry.elements() instanceof MapElements collection ? collection.size() : 1;
      found.put(key, new BigKey(key, entry.type(), bytes, count));
      if (found.size() > MAX_KEYS) {
        forgetSmaller();
      }
    } else {
      removed(key);
    }
  }

  /** Keeps the larger half; from now on, smaller values are ignored. */
  private synchronized void forgetSmaller() {
    if (found.size() > MAX_KEYS) {
      List<BigKey> kept = largest(MAX_KEYS / 2);
      minBytes = kept.getLast().bytes();
      found.keySet().retainAll(kept.stream().map(BigKey::key).collect(Collectors.toSet()));
    }
  }

  @Override
  public void removed(Key key) {
    if (!found.isEmpty() && found.remove(key) != null && found.size() < MAX_KEYS / 4) {
      minBytes = MIN_BYTES;
    }
  }

  @Override
  public void flushed() {
    found.clear();
    minBytes = MIN_BYTES;
  }

  @Override
  public void swapped() {
    flushed();
  }

  /**
   * The largest values, in descending order of size. Some may have expired.
   *
   * @param count how many at most
   */
  public List<BigKey> largest(int count) {
    return found.values().stream()
        .sorted(Comparator.comparingLong(BigKey::bytes).reversed())
        .limit(count)
        .toList();
  }
}
