package dev.rondo.server.session;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.replica.PutListener;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The keys that the clients of a single node watch. It reports the changes that leave no trace in
 * the store: a key that is created and deleted, or swapped away and back. Thread-safe.
 */
public final class WatchTable implements PutListener {
  private final Map<Key, Set<WatchedKeys>> watchers = new ConcurrentHashMap<>();
  private final Keyspace keyspace;

  /**
   * @param keyspace is read after a swap
   */
  public WatchTable(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  void add(Key key, WatchedKeys watcher) {
    watchers.compute(
        key,
        (_, before) -> {
          Set<WatchedKeys> all = before == null ? ConcurrentHashMap.newKeySet(1) : before;
          all.add(watcher);
          return all;
        });
  }

  void remove(Set<Key> keys, WatchedKeys watcher) {
    for (Key key : keys) {
      watchers.computeIfPresent(key, (_, all) -> all.remove(watcher) && all.isEmpty() ? null : all);
    }
  }

  @Override
  public boolean isListening() {
    return !watchers.isEmpty();
  }

  @Override
  public void changed(Key key, long origin) {
    watchers.getOrDefault(key, Set.of()).forEach(watcher -> watcher.written(key));
  }

  @Override
  public void swapped() {
    watchers.forEach((key, all) ->
        keyspace.read(
            key,
            false,
            Consistency.ONE,
            Completions.<@Nullable Entry>of(
                entry -> all.forEach(watcher -> watcher.swapped(key, entry)),
                _ -> all.forEach(watcher -> watcher.written(key)))));
  }
}
