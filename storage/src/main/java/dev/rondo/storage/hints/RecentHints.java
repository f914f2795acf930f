package dev.rondo.storage.hints;

import dev.rondo.storage.key.Key;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Remembers keys with a hint without a row that was not read yet, so that a second hint is not
 * needed. Only the latest ones. Not thread-safe.
 */
public final class RecentHints {
  public static final int MAX_KEYS = 10_000;

  /** Longer keys are not remembered. */
  private static final int MAX_KEY_BYTES = 1024;

  /** The sequence of each key's hint; the values ascend. */
  private final Map<Key, Long> sequences = new LinkedHashMap<>();

  boolean contains(Key key) {
    return sequences.containsKey(key);
  }

  /** Remembers a key's hint, which is the last one. */
  void add(Key key, long sequence) {
    if (key.bytes().length > MAX_KEY_BYTES) {
      return;
    }
    sequences.put(key, sequence);
    if (sequences.size() > MAX_KEYS) {
      Iterator<Key> eldest = sequences.keySet().iterator();
      eldest.next();
      eldest.remove();
    }
  }

  /** The hints up to a sequence, inclusive, were read or removed. */
  void forgetUpTo(long sequence) {
    Iterator<Long> eldest = sequences.values().iterator();
    while (eldest.hasNext() && eldest.next() <= sequence) {
      eldest.remove();
    }
  }

  void clear() {
    sequences.clear();
  }
}
