package dev.rondo.cluster.request.scratch;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.KeyEventListener;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.RetryGuard;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.cluster.data.keyspace.UsedKey;
import dev.rondo.cluster.data.replica.RecordedEvents;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.replica.RetriedTransaction;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.store.StoreTransaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A private, writable snapshot of keys; {@link #apply} applies all changes at once. Large
 * collections are retained until it is closed. Further keys are read on demand. The cost is
 * proportional to the data read and written. Not thread-safe.
 */
public final class ScratchView implements Transaction.View, AutoCloseable {
  /** Reads keys that are not in the copy yet. */
  public interface Source {
    /**
     * A key's row, which the view closes.
     *
     * @param needsElements if false, the entry may be unloaded
     */
    StoreTransaction.Held read(Key key, boolean needsElements);
  }

  /** Two databases that were exchanged. */
  private record Swap(int one, int other) {}

  private static final int KEY_BYTES = 350;

  /** Above this limit, contents read earlier are released, and read again on demand. */
  private static final long MAX_READ_BYTES = 16L << 20;

  private final Replica versions;
  private final ScratchMemory memory;
  private final Source source;
  private final long actor;
  private final Keyspace keyspace;
  private final Consistency consistency;
  private final OpenTransaction.Host host;
  private final long nowMillis;

  /** The real numbers of databases that the work has swapped. */
  private final Map<Integer, Integer> outside = new HashMap<>();

  private final List<Swap> swaps = new ArrayList<>();

  /** The real numbers of databases whose keys were all deleted. */
  private final Set<Integer> flushed = new LinkedHashSet<>();

  /** The copies by their real keys. */
  private final Map<Key, ScratchKey> keys;

  /** The net change in the key count of each real database. */
  private final Map<Integer, Long> added = new HashMap<>();

  /** Copies that were only read when they were made, the oldest first. */
  private final Deque<ScratchKey> read;

  private long readBytes;

  /** The size of all values that were put, including those that were overwritten since. */
  private long putBytes;

  /** The versions in the last chunk of a scan, by their real keys. */
  private Map<Key, Entry> scanned = Map.of();

  /** The keyspace notifications; null when no client wants any. */
  private final @Nullable RecordedEvents events;

  /** Null unless another attempt of the transaction may have run. */
  private @Nullable RetriedTransaction retried;

  /**
   * @param versions creates entries from changes
   * @param actor names the writes in the versions that the work sees
   * @param keyspace is scanned and counted, at the level {@code consistency}
   */
  public ScratchView(
      Replica versions,
      long actor,
      Source source,
      Keyspace keyspace,
      Consistency consistency,
      OpenTransaction.Host host,
      int expectedKeys,
      long nowMillis) {
    this.keys = new LinkedHashMap<>(2 * expectedKeys);
    this.read = new ArrayDeque<>(expectedKeys);
    this.versions = versions;
    this.actor = actor;
    this.memory = new ScratchMemory(host::reserve);
    this.source = source;
    this.keyspace = keyspace;
    this.consistency = consistency;
    this.host = host;
    this.nowMillis = nowMillis;
    this.events = versions.writes().recorder();
  }

  /**
   * Sets the guard against another attempt of the work that may have run. Must be called before the
   * work begins.
   */
  public void retries(RetryGuard other) {
    retried = new RetriedTransaction(key -> versions.writes().forKey(other, key), this::compared);
  }

  /**
   * Returns a row for the retry check. The changes of an edited tree are not known here, so it is
   * returned as null, which differs from any other row.
   */
  private @Nullable Entry compared(Key key) {
    ScratchKey copy = Objects.requireNonNull(keys.get(key));
    Entry stored = copy.stored();
    return stored != null && stored.mayBeTree() && copy.isChanged() ? null : stored;
  }

  /** Runs the work. After {@link #retries}, it throws if the work could undo what others wrote. */
  public <T extends @Nullable Object> T run(Transaction<T> work) {
    T result = work.run(this);
    if (retried != null) {
      retried.check(keys.keySet(), nowMillis, versions.hybridClock().now());
    }
    return result;
  }

  /** Limits the memory taken by contents that were only read. */
  private void noteRead(ScratchKey copy) {
    read.add(copy);
    readBytes += copy.weightBytes();
    while (readBytes > MAX_READ_BYTES && read.size() > 1) {
      ScratchKey oldest = read.remove();
      readBytes -= oldest.weightBytes();
      oldest.forget();
    }
  }

  /** All keys that were read. */
  Set<Key> keys() {
    return Collections.unmodifiableSet(keys.keySet());
  }

  /** What the work has seen of each key, and does to it. */
  public List<UsedKey> usedKeys() {
    List<UsedKey> used = new ArrayList<>(keys.size());
    keys.forEach((key, copy) -> used.add(copy.used(key)));
    return used;
  }

  /** Whether the values of its changes exceed a size. Small work needs no pass over its keys. */
  boolean writesMoreThan(long bytes) {
    return putBytes > bytes && UsedKey.bytesOf(usedKeys()) > bytes;
  }

  boolean hasEvents() {
    return events != null && !events.isEmpty();
  }

  /** Publishes the events, if the changes were made without {@link #apply}. */
  public void publish() {
    if (events != null && !events.isEmpty()) {
      versions.eventQueue().publish(); // the events of earlier changes come first
      events.publish(versions.events());
    }
  }

  /** Whether applying the changes needs a lock on the whole keyspace. */
  public boolean isExclusive() {
    return !flushed.isEmpty() || !swaps.isEmpty();
  }

  /** Whether there is something to apply. */
  public boolean isChanged() {
    for (ScratchKey copy : keys.values()) {
      if (copy.isChanged()) {
        return true;
      }
    }
    return isExclusive();
  }

  /**
   * Applies the changes, unless one of the keys has changed since; returns false then.
   *
   * @param locked whether the keys were protected from clients' writes. A missing key can then only
   *     have expired, and still exists for the work, as in Redis
   */
  public boolean apply(Transaction.View view, boolean locked) {
    for (Map.Entry<Key, ScratchKey> each : keys.entrySet()) {
      Entry now = view.read(each.getKey());
      ScratchKey copy = each.getValue();
      if (locked && now == null && copy.hasExpired(view.nowMillis())) {
        copy.replaceAll();
      } else if (copy.isTouched(now)) {
        return false;
      }
    }
    // Keys have their real names here, so the databases are swapped last.
    flushed.forEach(view::flush);
    keys.forEach((key, copy) -> copy.used(key).applyTo(view));
    swaps.forEach(swap -> view.swap(swap.one(), swap.other()));
    if (events != null) {
      events.publish(published(view));
    }
    return true;
  }

  private static KeyEventListener published(Transaction.View view) {
    return new KeyEventListener() {
      @Override
      public boolean isListening() {
        return true;
      }

      @Override
      public void happened(Key key, KeyEvent event) {
        view.happened(key, event);
      }

      @Override
      public void expired(Key key, Entry ended) {
        view.happened(key, KeyEvent.EXPIRED);
      }
    };
  }

  @Override
  public long nowMillis() {
    return nowMillis;
  }

  /** To be called when the changes were applied, or will not be. */
  @Override
  public void close() {
    keys.values().forEach(ScratchKey::close);
    memory.close();
  }

  @Override
  public StoreTransaction.Held hold(Key key) {
    return StoreTransaction.Held.of(read(key));
  }

  @Override
  public @Nullable Entry read(Key key) {
    return copy(outside(key), true).entry();
  }

  @Override
  public @Nullable Entry peek(Key key) {
    return copy(outside(key), false).entry();
  }

  @Override
  public @Nullable Entry stored(Key key) {
    return copy(outside(key), false).stored();
  }

  @Override
  public @Nullable Entry estimate(Key key) {
    Key real = outside(key);
    Entry found = scanned.get(real);
    return found == null
            || !found.hasSize()
            || keys.containsKey(real)
            || flushed.contains(real.database())
        ? read(key)
        : found;
  }

  private Key outside(Key key) {
    return key.inDatabase(outside(key.database()));
  }

  private int outside(int database) {
    return outside.isEmpty() ? database : outside.getOrDefault(database, database);
  }

  /**
   * The copy of a key.
   *
   * @param key its real name
   */
  private ScratchKey copy(Key key, boolean needsElements) {
    ScratchKey copy = keys.get(key);
    if (copy == null) {
      copy =
          new ScratchKey(
              source.read(key, needsElements),
              nowMillis,
              versions.undoWindow().isOpen(key.database()),
              versions.sumsCounters(key));
      keys.put(key, copy);
      memory.take(KEY_BYTES + key.bytes().length);
      noteRead(copy);
      if (flushed.contains(key.database())) {
        copy.flushed();
      }
    } else if (needsElements && copy.isUnloaded()) {
      copy.remember(source.read(key, true));
      noteRead(copy);
    }
    return copy;
  }

  /**
   * Returns the copy of a key for an update. An update that sets only the expiry keeps the
   * contents, so they are loaded for it. So are counters, whose increments it may reset.
   */
  private ScratchKey copyFor(Key key, Update<?> update) {
    ScratchKey copy =
        copy(key, update.needsElements() || retried != null || versions.hasCounterRule(key));
    if (retried != null) {
      retried.updates(key);
    }
    return copy.isUnloaded()
            && (Entry.versionOf(copy.entry()).hasCounters()
                || update.apply(copy.entry(), nowMillis).effect() instanceof Change.Expire)
        ? copy(key, true)
        : copy;
  }

  /** An update that notes its effect. */
  private static final class Observed<T extends @Nullable Object> implements Update<T> {
    private final Update<T> update;
    private Change.@Nullable Effect effect;

    private final ScratchKey copy;

    Observed(Update<T> update, ScratchKey copy) {
      this.copy = copy;
      this.update = update;
    }

    @Override
    public Change<T> apply(@Nullable Entry current, long now) {
      Change<T> change = update.apply(current, now);
      effect = change.effect();
      if (effect instanceof Change.Edit edit) {
        copy.beforeEdit(edit);
      }
      return change;
    }
  }

  @Override
  public <T extends @Nullable Object> T update(Key key, Update<T> update) {
    ScratchKey copy = copyFor(outside(key), update);
    Observed<T> observed = new Observed<>(update, copy);
    var applied = versions.writes().version(actor, key, copy.stored(), observed, nowMillis, events);
    Change.Effect effect = observed.effect;
    if (effect instanceof Change.Keep keep) {
      if (keep.missed() != null && applied.addsNotes()) {
        copy.missed(keep.missed());
      }
    } else if (effect != null) {
      boolean existed = copy.entry() != null;
      long before = copy.isChanged() ? copy.weightBytes() : 0;
      putBytes += UsedKey.valueBytes(effect);
      copy.change(effect, applied.written(), applied.addsNotes());
      memory.take(copy.weightBytes() - before);
      boolean exists = copy.entry() != null;
      if (existed != exists) {
        added.merge(outside(key.database()), exists ? 1L : -1L, Long::sum);
      }
    }
    return applied.result();
  }

  @Override
  public void runPart(Runnable command) {
    host.runPart(command);
  }

  @Override
  public void happened(Key key, KeyEvent event) {
    if (events != null) {
      events.happened(key, event);
    }
  }

  /** Ignores {@code upTo}, because the flush time is chosen when the changes are applied. */
  @Override
  public void flush(int database, long upTo) {

    int there = outside(database);
    flushed.add(there);
    added.remove(there);
    keys.forEach((key, copy) -> {
      if (key.database() == there) {
        copy.flushed();
      }
    });
  }

  @Override
  public void swap(int one, int other) {

    swaps.add(new Swap(one, other));
    int former = outside(one);
    outside.put(one, outside(other));
    outside.put(other, former);
  }

  @Override
  public <T> Optional<T> await(Consumer<Completion<T>> operation) {
    return Optional.of(host.await(operation));
  }

  @Override
  public long hybridTime() {
    return versions.nextHybridTime();
  }

  @Override
  public long tombstonesRemovedUpTo(Key key) {
    return versions.tombstonesRemovedUpTo(outside(key).database());
  }

  @Override
  public long size(int database) {
    int there = outside(database);
    long before =
        flushed.contains(there)
            ? 0
            : host.<Long>await(done -> keyspace.count(there, null, consistency, done));
    return before + added.getOrDefault(there, 0L);
  }

  /**
   * Returns a chunk of the real keys without those that this view has deleted. The last chunk also
   * has the keys that this view has added.
   */
  @Override
  public ScanChunk scan(int database, long cursor, int maxKeys) {
    int there = outside(database);
    boolean isFlushed = flushed.contains(there);
    ScanChunk chunk =
        isFlushed
            ? new ScanChunk(ScanChunk.END, List.of())
            : host.<ScanChunk>await(
                done -> keyspace.scan(there, cursor, maxKeys, consistency, done));
    List<ScanChunk.Row> rows = new ArrayList<>();
    scanned = new HashMap<>();
    for (ScanChunk.Row row : chunk.rows()) {
      scanned.put(row.key(), row.entry());
      ScratchKey copy = keys.get(row.key());
      Entry entry = copy == null ? row.entry() : copy.entry();
      if (entry != null) {
        rows.add(new ScanChunk.Row(row.key().inDatabase(database), entry));
      }
    }
    if (chunk.nextCursor() == ScanChunk.END) {
      keys.forEach((key, copy) -> {
        Entry entry = copy.entry();
        boolean isNew = isFlushed || !copy.existed();
        if (entry != null && isNew && key.database() == there) {
          rows.add(new ScanChunk.Row(key.inDatabase(database), entry));
        }
      });
    }
    return new ScanChunk(chunk.nextCursor(), rows);
  }
}
