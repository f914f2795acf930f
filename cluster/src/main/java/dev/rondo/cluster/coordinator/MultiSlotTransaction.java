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
import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanPage;
import dev.rondo.storage.store.StoreTransaction;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A transaction over keys of several slots, which have no common coordinator. It reads all of them
 * from a majority, applies the changes, and writes them to a majority. It is not isolated: other
 * requests may read or write the keys meanwhile, and concurrent writes become siblings. Both
 * majorities are needed because this node's counter in a vector clock stands for all its earlier
 * writes, so it must have seen them. At LOCAL levels they are majorities of this data centre.
 *
 * <p>A large collection is copied into memory only if the work turns out to need its elements. Then
 * the work starts again, and has more time.
 */
final class MultiSlotTransaction<T extends @Nullable Object> {
  /** The extra time for each byte of a large value in memory: a second for 8 MB. */
  private static final long NANOS_PER_BYTE = 120;

  private static final long MAX_MORE_NANOS = 10_000_000_000L;

  private final Coordinator coordinator;
  private final Replica local;
  private final List<Key> keys;
  private final Consistency consistency;
  private final Transaction<T> work;
  private final @Nullable MovedException readOnly;
  private final Completion<T> done;
  private final long deadlineNanos;

  /** In the order of the keys; unloaded for a large collection that was not needed yet. */
  private final List<@Nullable Entry> stored;

  private boolean hasLoaded;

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
    this.stored = Arrays.asList(new Entry[keys.size()]);
    this.consistency = consistency;
    this.work = work;
    this.readOnly = readOnly;
    this.done = done;
    this.deadlineNanos = deadlineNanos;
  }

  void start() {
    // the commands of EXEC may have other effects, so they run only once
    read(IntStream.range(0, keys.size()).toArray(), work.isIsolated());
  }

  private void read(int[] indexes, boolean loadsLarge) {
    long deadline = deadline();
    AllOf<Boolean> all =
        new AllOf<>(indexes.length, true, Completions.then(done, read -> runSoon()));
    for (int at : indexes) {
      Completion<@Nullable Entry> keep =
          Completions.then(all, entry -> keep(at, entry, loadsLarge, all));
      Runnable readVersion =
          () ->
              coordinator.readStored(
                  new Reads.Request(keys.get(at), false, consistency.read(), deadline), keep);
      // replicas refuse to send a collection that does not fit the memory
      coordinator.readStored(
          new Reads.Request(keys.get(at), true, consistency.read(), deadline),
          loadsLarge ? keep : Completions.orElse(keep, readVersion));
    }
  }

  private void keep(int at, @Nullable Entry entry, boolean loadsLarge, Completion<Boolean> kept) {
    try {
      if (entry == null) {
        stored.set(at, null);
      } else if (!loadsLarge && local.isLarge(entry)) {
        stored.set(at, entry.unloaded());
      } else {
        Replica.requireFitsMemory(entry);
        stored.set(at, entry.isTemporary() ? entry.inMemory() : entry);
      }
    } catch (StoreException e) {
      kept.failure(e);
      return;
    }
    kept.success(true);
  }

  /** Loads one collection, which is enough for RENAME and COPY; the next time all others. */
  private void load(Key needed) {
    IntStream indexes =
        hasLoaded
            ? IntStream.range(0, keys.size()).filter(at -> isUnloaded(stored.get(at)))
            : IntStream.of(keys.indexOf(needed));
    hasLoaded = true;
    read(indexes.toArray(), true);
  }

  private static boolean isUnloaded(@Nullable Entry entry) {
    return entry != null && !entry.isLoaded();
  }

  private long weightBytes() {
    long bytes = 0;
    for (Entry entry : stored) {
      bytes += entry == null ? 0 : entry.elements().weightBytes();
    }
    return bytes;
  }

  private long deadline() {
    return deadlineNanos + Math.min(MAX_MORE_NANOS, weightBytes() * NANOS_PER_BYTE);
  }

  private void runSoon() {
    local.runBySize(weightBytes(), this::run, done::failure);
  }

  private void run() {
    RecordedEvents recorder = local.recorder();
    View view = new View(recorder);
    T result;
    try {
      for (int i = 0; i < stored.size(); i++) {
        Entry entry = stored.get(i);
        view.entries.put(keys.get(i), entry == null ? null : entry.inMemory());
      }
      result = work.run(view);
    } catch (NotLoaded missing) {
      load(missing.key);
      return;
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
    write(view.written, result, local.notifying(recorder, done));
  }

  /**
   * Writes keys that lose contents last: if something fails in between, what was moved or renamed
   * exists twice and not lost.
   */
  private void write(Map<Key, Entry> written, T result, Completion<T> then) {
    Map<Key, Entry> first = new LinkedHashMap<>(written);
    Map<Key, Entry> last = new LinkedHashMap<>();
    for (int i = 0; i < keys.size(); i++) {
      Entry was = stored.get(i);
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
        deadline(),
        true,
        Completions.then(
            then, done -> coordinator.writeAll(last, level, deadline(), result, then)));
  }

  /** The work needs the elements of a large collection. */
  private static final class NotLoaded extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final transient Key key;

    NotLoaded(Key key) {
      super("a collection is not loaded", null, false, false);
      this.key = key;
    }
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
      return local.visible(stored(key, true));
    }

    @Override
    public StoreTransaction.Held hold(Key key) {
      return StoreTransaction.Held.of(read(key));
    }

    private @Nullable Entry stored(Key key, boolean needsElements) {
      if (!entries.containsKey(key)) {
        throw new IllegalArgumentException("not a key of this transaction: " + key);
      }
      if (needsElements && isUnloaded(entries.get(key))) {
        throw new NotLoaded(key);
      }
      return entries.get(key);
    }

    @Override
    public <R extends @Nullable Object> R update(Key key, Update<R> update) {
      var applied =
          local.version(
              key,
              stored(key, update.needsElements() || update.otherAttempt() != null),
              update,
              nowMillis,
              recorder);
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
