package dev.rondo.server.admin.capacity;

import dev.rondo.cluster.data.replica.PutListener;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.key.Key;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The largest values among this node's copies. A {@link Search} of the stored data finds them, and
 * writes keep them up to date. Limited: if there are too many, the smaller ones are dropped.
 *
 * <p>Thread-safe.
 */
public final class BigKeys implements PutListener {
  /** Smaller values are ignored. */
  public static final long MIN_BYTES = 64 << 10;

  static final int MAX_KEYS = 256;

  /** Longer keys are not kept. */
  private static final int MAX_KEY_BYTES = 1024;

  private final Map<Key, BigKey> found = new ConcurrentHashMap<>();

  /** The keys that were listed before a flush, until a search has ended. */
  private final Set<Key> doubtful = ConcurrentHashMap.newKeySet();

  private volatile long minBytes = MIN_BYTES;

  /** Null before the first search, and after a flush. */
  private volatile @Nullable Search search;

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
  public boolean wants(Key key, @Nullable Entry written) {
    return (written != null && written.elements().weightBytes() >= minBytes)
        || found.containsKey(key);
  }

  @Override
  public void put(Key key, Entry entry) {
    if (!entry.isLoaded()) {
      // only the expiry is new
      return;
    }
    note(key, entry);
  }

  private void note(Key key, Entry entry) {
    long bytes = entry.elements().weightBytes();
    if (bytes >= minBytes && key.bytes().length <= MAX_KEY_BYTES) {
      boolean isString = entry.type() == DataType.STRING;
      int count =
          !isString && entry.elements() instanceof MapElements collection ? collection.size() : 1;
      Search current = search;
      if (current != null) {
        current.unconfirmed.remove(key);
      }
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
  public synchronized void flushed() {
    search = null;
    // The event names no database, so a search checks which of these keys are left.
    found.keySet().stream().limit(Math.max(0, MAX_KEYS - doubtful.size())).forEach(doubtful::add);
    found.clear();
    minBytes = MIN_BYTES;
  }

  @Override
  public void swapped() {
    flushed();
  }

  /** Begins a search, which ends any other. */
  public synchronized Search search() {
    Search next = new Search();
    search = next;
    minBytes = MIN_BYTES;
    return next;
  }

  /** A scan of the stored data. */
  public final class Search {
    /** The listed keys that it has not found yet, and that were not written since it began. */
    private final Set<Key> unconfirmed = ConcurrentHashMap.newKeySet();

    private Search() {
      unconfirmed.addAll(found.keySet());
    }

    /** False after a flush, and once another search has begun. */
    public boolean isCurrent() {
      return equals(search);
    }

    /** The keys to look at first: a flush has taken them off the list, but may have left them. */
    public List<Key> doubtful() {
      return List.copyOf(doubtful);
    }

    /** Whether a value of this size belongs on the list. */
    public boolean wants(long bytes) {
      return bytes >= minBytes;
    }

    /** Adds a stored entry, which need not be loaded. */
    public void found(Key key, Entry entry) {
      synchronized (BigKeys.this) {
        if (isCurrent()) {
          note(key, entry);
        }
      }
    }

    /**
     * Removes the keys that are gone without a write.
     *
     * @param searched the slots that were scanned
     * @param stored all slots of this node
     */
    public void end(BitSet searched, BitSet stored) {
      synchronized (BigKeys.this) {
        if (isCurrent()) {
          doubtful.clear();
          unconfirmed.stream()
              .filter(key -> searched.get(key.slot()) || !stored.get(key.slot()))
              .forEach(found::remove);
        }
      }
    }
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
