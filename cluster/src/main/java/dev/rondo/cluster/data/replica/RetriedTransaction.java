package dev.rondo.cluster.data.replica;

import dev.rondo.cluster.data.keyspace.RetryGuard;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.HybridInstant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The keys of a transaction of which {@linkplain RetryGuard another attempt} may have run. */
public final class RetriedTransaction {
  private final Function<Key, RetryGuard> other;
  private final Rows rows;
  private final Set<Key> used = new HashSet<>();

  /**
   * The earlier states of each updated row: the one before the transaction, and in a batch the one
   * before each update.
   */
  private final Map<Key, List<Optional<Entry>>> before = new HashMap<>();

  /** The rows as the transaction sees them. */
  public interface Rows {
    @Nullable Entry read(Key key);
  }

  public RetriedTransaction(Function<Key, RetryGuard> other, Rows rows) {
    this.other = other;
    this.rows = rows;
  }

  /** The transaction reads or changes a key. */
  public void uses(Key key) {
    used.add(key);
  }

  /** The transaction is about to update a key. */
  public void updates(Key key) {
    List<Optional<Entry>> states = before.computeIfAbsent(key, _ -> new ArrayList<>(1));
    if (states.isEmpty() || other.apply(key).isBatch()) {
      states.add(Optional.ofNullable(rows.read(key)));
    }
  }

  /** Throws if the finished work could undo what others wrote, or has read other sources. */
  public void check(long nowMillis, HybridInstant hybridNow) {
    boolean isChanged = false;
    for (Map.Entry<Key, List<Optional<Entry>>> updated : before.entrySet()) {
      RetryGuard ofKey = other.apply(updated.getKey());
      List<Optional<Entry>> states = updated.getValue();
      Entry old = states.getFirst().orElse(null);
      Entry after = Replica.live(rows.read(updated.getKey()), nowMillis);
      for (int i = states.size() - 1; i >= 0; i--) {
        Entry earlier = Replica.live(states.get(i).orElse(null), nowMillis);
        ofKey.check(old, earlier, after, hybridNow);
        after = earlier;
      }
      isChanged |= ofKey.isChanged(old);
    }
    if (isChanged) {
      used.removeAll(before.keySet());
      used.forEach(source -> other.apply(source).checkSource(rows.read(source)));
    }
  }
}
