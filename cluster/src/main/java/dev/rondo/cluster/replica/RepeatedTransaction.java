package dev.rondo.cluster.replica;

import dev.rondo.cluster.keyspace.RetryGuard;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.HybridInstant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The keys of a transaction of which {@linkplain RetryGuard another attempt} may have run. */
public final class RepeatedTransaction {
  private final Function<Key, RetryGuard> other;
  private final Rows rows;
  private final Set<Key> used = new HashSet<>();

  /** The updated rows as they were. */
  private final Map<Key, Optional<Entry>> before = new HashMap<>();

  /** The rows as the transaction sees them. */
  public interface Rows {
    @Nullable Entry read(Key key);
  }

  public RepeatedTransaction(Function<Key, RetryGuard> other, Rows rows) {
    this.other = other;
    this.rows = rows;
  }

  /** The transaction reads or changes a key. */
  public void uses(Key key) {
    used.add(key);
  }

  /** The transaction is about to update a key. */
  public void updates(Key key) {
    before.computeIfAbsent(key, same -> Optional.ofNullable(rows.read(same)));
  }

  /** Throws if the finished work could undo what others wrote, or has read other sources. */
  public void check(long nowMillis, HybridInstant hybridNow) {
    boolean isChanged = false;
    for (Map.Entry<Key, Optional<Entry>> updated : before.entrySet()) {
      RetryGuard ofKey = other.apply(updated.getKey());
      Entry old = updated.getValue().orElse(null);
      Entry after = Replica.live(rows.read(updated.getKey()), nowMillis);
      ofKey.check(old, Replica.live(old, nowMillis), after, hybridNow);
      isChanged |= ofKey.isChanged(old);
    }
    if (isChanged) {
      used.removeAll(before.keySet());
      used.forEach(source -> other.apply(source).checkSource(rows.read(source)));
    }
  }
}
