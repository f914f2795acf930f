package dev.rondo.cluster.data.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.RowVersion;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The keys whose merged rows the other regions need, because the order of merges may have given
 * them other contents: {@code cluster/REGIONS.md}, "Expiry". Thread-safe.
 */
public final class ContestedKeys {
  /** The keys are taken every 50 ms. Any beyond this number are left to anti-entropy. */
  private static final int MAX_KEYS = 100_000;

  @GuardedBy("this")
  private final Set<Key> keys = new LinkedHashSet<>();

  /**
   * Notes the merge of a whole row. The regions exchange a contested row until the receiver's
   * version equals the sender's.
   *
   * @param present the version of this node's copy after the merge
   */
  void merged(Key key, RowVersion incoming, RowVersion present) {
    if ((incoming.isContested() || present.isContested()) && !present.equals(incoming)) {
      add(key);
    }
  }

  private synchronized void add(Key key) {
    if (keys.size() < MAX_KEYS) {
      keys.add(key);
    }
  }

  /** Removes and returns all keys. */
  public synchronized List<Key> take() {
    List<Key> taken = List.copyOf(keys);
    keys.clear();
    return taken;
  }
}
