package dev.rondo.cluster.coordinator;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.KeyEvent;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.keyspace.Update;
import dev.rondo.cluster.replica.RecordedEvents;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanPage;
import dev.rondo.storage.store.StoreTransaction;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A transaction over keys of several slots, which have no common coordinator. It reads all of them
 * from a majority, applies the changes, and writes them to a majority. It is not isolated: other
 * requests may read or write the keys meanwhile, and concurrent writes become siblings. Both
 * majorities are needed because this node's counter in a vector clock stands for all its earlier
 * writes, so it must have seen them. At LOCAL levels they are majorities of this data centre.
 */
final class MultiSlotTransaction<T extends @Nullable Object> {
  private final Coordinator coordinator;
  private final Replica local;
  private final List<Key> keys;
  private final Consistency consistency;
  private final Transaction<T> work;
  private final @Nullable MovedException readOnly;
  private final Completion<T> done;
  private final long deadlineNanos;

  /**
   * @param consistency majorities at least
   * @param readOnly the failure if the transaction writes, because another node coordinates its one
   *     slot; null if it may write
   */
  MultiSlotTransaction(
      Coordinator coordinator,
      Replica local,
      List<Key> keys,
      Consistency consistency,
      Transaction<T> work,
      @Nullable MovedException readOnly,
      long deadlineNanos,
      Completion<T> done) {
    this.coordinator = coordinator;
    this.local = local;
    this.keys = keys;
    this.consistency = consistency;
    this.work = work;
    this.readOnly = readOnly;
    this.done = done;
    this.deadlineNanos = deadlineNanos;
  }

  void start() {
    coordinator.readAll(keys, consistency.read(), deadlineNanos, Completions.then(done, this::run));
  }

  private void run(List<@Nullable Entry> stored) {
    RecordedEvents recorder = local.recorder();
    View view = new View(recorder);
    T result;
    try {
      for (int i = 0; i < stored.size(); i++) {
        view.entries.put(keys.get(i), stored.get(i));
      }
      result = work.run(view);
    } catch (RuntimeException e) {
      done.failure(e);
      return;
    }
    if (readOnly != null && !view.written.isEmpty()) {
      done.failure(readOnly);
      return;
    }
    for (Key key : view.written.keySet()) {
      if (!coordinator.canReach(key.slot(), consistency.write(), done)) {
        return;
      }
    }
    write(view.written, stored, result, local.notifying(recorder, done));
  }

  /**
   * Writes keys that lose contents last: if something fails in between, what was moved or renamed
   * exists twice and not lost.
   */
  private void write(
      Map<Key, Entry> written, List<@Nullable Entry> before, T result, Completion<T> then) {
    Map<Key, Entry> first = new LinkedHashMap<>(written);
    Map<Key, Entry> last = new LinkedHashMap<>();
    for (int i = 0; i < keys.size(); i++) {
      Entry was = before.get(i);
      Entry now = written.get(keys.get(i));
      if (was != null
          && now != null
          && now.elements().weightBytes() < was.elements().weightBytes()) {
        first.remove(keys.get(i));
        last.put(keys.get(i), now);
      }
    }
    Level level = consistency.write();
    coordinator.writeAll(
        first,
        level,
        deadlineNanos,
        true,
        Completions.then(
            then, done -> coordinator.writeAll(last, level, deadlineNanos, result, then)));
  }

  private final class View implements Transaction.View {
    private final Map<Key, @Nullable Entry> entries = new HashMap<>();
    private final Map<Key, Entry> written = new LinkedHashMap<>();
    private final long nowMillis = local.nowMillis();
    private final @Nullable RecordedEvents recorder;

    View(@Nullable RecordedEvents recorder) {
      this.recorder = recorder;
    }

    @Override
    public long nowMillis() {
      return nowMillis;
    }

    @Override
    public @Nullable Entry read(Key key) {
      return local.visible(stored(key));
    }

    @Override
    public StoreTransaction.Held hold(Key key) {
      return StoreTransaction.Held.of(read(key));
    }

    private @Nullable Entry stored(Key key) {
      if (!entries.containsKey(key)) {
        throw new IllegalArgumentException("not a key of this transaction: " + key);
      }
      return entries.get(key);
    }

    @Override
    public <R extends @Nullable Object> R update(Key key, Update<R> update) {
      var applied = local.version(key, stored(key), update, nowMillis, recorder);
      Entry after = applied.written();
      if (after != null) {
        entries.put(key, after);
        written.put(key, after);
      }
      return applied.result();
    }

    @Override
    public void happened(Key key, KeyEvent event) {
      if (recorder != null) {
        recorder.happened(key, event);
      }
    }

    @Override
    public void flush(int database, long upTo) {
      throw needsEverything();
    }

    @Override
    public void swap(int one, int other) {
      throw needsEverything();
    }

    @Override
    public long size(int database) {
      return coordinator.size(database);
    }

    @Override
    public long sizeWithExpiry(int database) {
      return coordinator.sizeWithExpiry(database);
    }

    @Override
    public ScanPage scan(int database, long cursor, int maxKeys) {
      throw needsEverything();
    }

    private static ClusterException needsEverything() {
      return new ClusterException(
          ClusterException.Kind.UNAVAILABLE, "no command can lock all keys of a cluster");
    }
  }
}
