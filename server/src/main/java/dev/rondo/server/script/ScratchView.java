package dev.rondo.server.script;

import dev.rondo.cluster.keyspace.Change;
import dev.rondo.cluster.keyspace.KeyEvent;
import dev.rondo.cluster.keyspace.KeyEventListener;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.keyspace.Update;
import dev.rondo.cluster.replica.RecordedEvents;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanPage;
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
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A private, writable snapshot of keys; {@link #apply} applies all changes at once. Large
 * collections are retained until it is closed. Further keys are read on demand. The cost is
 * proportional to the data read and written. Not thread-safe.
 */
final class ScratchView implements Transaction.View, AutoCloseable {
  /** Reads keys that are not in the copy yet, and waits for them. */
  interface Source {
    /** What a key holds. */
    StoreTransaction.Held read(Key key);

    ScanPage scan(int database, long cursor, int maxKeys);

    long size(int database);

    long sizeWithExpiry(int database);
  }

  /** Two databases that were exchanged. */
  private record Swap(int one, int other) {}

  private static final int KEY_BYTES = 350;

  /** Above this limit, contents read earlier are released, and read again on demand. */
  private static final long MAX_READ_BYTES = 16L << 20;

  private final Replica versions;
  private final ScriptMemory memory;
  private final Source source;
  private final long nowMillis;

  /** The real numbers of databases that the script has swapped. */
  private final Map<Integer, Integer> outside = new HashMap<>();

  private final List<Swap> swaps = new ArrayList<>();

  /** The real numbers of databases whose keys were all deleted. */
  private final Set<Integer> flushed = new LinkedHashSet<>();

  /** The copies by their real keys. */
  private final Map<Key, ScratchKey> keys = new LinkedHashMap<>();

  /** The net change in the key count of each real database. */
  private final Map<Integer, Long> added = new HashMap<>();

  /** Copies that were only read when they were made, the oldest first. */
  private final Deque<ScratchKey> read = new ArrayDeque<>();

  private long readBytes;

  /** The keyspace notifications; null when no client wants any. */
  private final @Nullable RecordedEvents events;

  private boolean changed;
  private boolean fetchedMore;

  /**
   * @param versions creates entries from changes
   * @param memory the changes are kept in it
   */
  ScratchView(
      Replica versions,
      ScriptMemory memory,
      Source source,
      long nowMillis,
      Map<Key, StoreTransaction.Held> snapshot) {
    this.versions = versions;
    this.memory = memory;
    this.source = source;
    this.nowMillis = nowMillis;
    this.events = versions.writes().recorder();
    snapshot.forEach(this::add);
  }

  private ScratchKey add(Key key, StoreTransaction.Held more) {
    ScratchKey copy = new ScratchKey(more);
    keys.put(key, copy);
    memory.take(KEY_BYTES + key.bytes().length);
    noteRead(copy);
    return copy;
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

  /** Whether there is nothing to apply, and everything was read at the same moment. */
  boolean isSettled() {
    return !changed && !fetchedMore && (events == null || events.isEmpty());
  }

  /** Whether applying it needs the whole keyspace. */
  boolean isExclusive() {
    return !flushed.isEmpty() || !swaps.isEmpty();
  }

  /** Whether there is something to apply. */
  boolean isChanged() {
    return changed;
  }

  /**
   * Applies the changes, unless one of the keys has changed since; returns false then.
   *
   * @param claimed whether the keys were protected from clients' writes. A missing key can then
   *     only have expired, and still exists for the script, as in Redis
   */
  boolean apply(Transaction.View view, boolean claimed) {
    for (Map.Entry<Key, ScratchKey> each : keys.entrySet()) {
      Entry now = view.read(each.getKey());
      ScratchKey copy = each.getValue();
      if (claimed && now == null && copy.hasExpired(view.nowMillis())) {
        copy.replaceAll();
      } else if (copy.isTouched(now)) {
        return false;
      }
    }
    // Keys have their real names here, so the databases are swapped last.
    flushed.forEach(view::flush);
    keys.forEach((key, copy) -> copy.apply(key, view));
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
    Entry entry = copy(outside(key)).entry();
    return entry == null || entry.isLive(nowMillis) ? entry : null;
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
  private ScratchKey copy(Key key) {
    ScratchKey known = keys.get(key);
    if (known != null) {
      if (known.isForgotten()) {
        known.remember(source.read(key));
        noteRead(known);
      }
      return known;
    }
    ScratchKey more = add(key, source.read(key));
    fetchedMore = true;
    if (flushed.contains(key.database())) {
      more.flushed();
    }
    return more;
  }

  /** An update that notes its effect. */
  private static final class Observed<T extends @Nullable Object> implements Update<T> {
    private final Update<T> update;
    private Change.@Nullable Effect effect;

    Observed(Update<T> update) {
      this.update = update;
    }

    @Override
    public Change<T> apply(@Nullable Entry current, long now) {
      Change<T> change = update.apply(current, now);
      effect = change.effect();
      return change;
    }
  }

  @Override
  public <T extends @Nullable Object> T update(Key key, Update<T> update) {
    ScratchKey copy = copy(outside(key));
    Observed<T> observed = new Observed<>(update);
    var applied =
        versions
            .writes()
            .version(versions.store().actor(), key, copy.entry(), observed, nowMillis, events);
    Change.Effect effect = observed.effect;
    if (effect != null && !(effect instanceof Change.Keep)) {
      changed = true;
      boolean existed = copy.entry() != null;
      long before = copy.isChanged() ? copy.weightBytes() : 0;
      copy.change(effect, applied.written());
      memory.take(copy.weightBytes() - before);
      boolean exists = copy.entry() != null;
      if (existed != exists) {
        added.merge(outside(key.database()), exists ? 1L : -1L, Long::sum);
      }
    }
    return applied.result();
  }

  @Override
  public void happened(Key key, KeyEvent event) {
    if (events != null) {
      events.happened(key, event);
    }
  }

  /** The time is chosen when the changes are applied. */
  @Override
  public void flush(int database, long upTo) {
    changed = true;
    int there = outside(database);
    flushed.add(there);
    added.remove(there);
    keys.forEach(
        (key, copy) -> {
          if (key.database() == there) {
            copy.flushed();
          }
        });
  }

  @Override
  public void swap(int one, int other) {
    changed = true;
    swaps.add(new Swap(one, other));
    int former = outside(one);
    outside.put(one, outside(other));
    outside.put(other, former);
  }

  @Override
  public long size(int database) {
    int there = outside(database);
    long before = flushed.contains(there) ? 0 : source.size(there);
    return before + added.getOrDefault(there, 0L);
  }

  @Override
  public long sizeWithExpiry(int database) {
    return source.sizeWithExpiry(outside(database));
  }

  /** A page of the real keys, without those deleted here, and at the end with those added here. */
  @Override
  public ScanPage scan(int database, long cursor, int maxKeys) {
    int there = outside(database);
    boolean isFlushed = flushed.contains(there);
    ScanPage page =
        isFlushed ? new ScanPage(ScanPage.END, List.of()) : source.scan(there, cursor, maxKeys);
    List<ScanPage.Row> rows = new ArrayList<>();
    for (ScanPage.Row row : page.rows()) {
      ScratchKey copy = keys.get(row.key());
      Entry entry = copy == null || copy.isForgotten() ? row.entry() : copy.entry();
      if (entry != null) {
        rows.add(new ScanPage.Row(row.key().inDatabase(database), entry));
      }
    }
    if (page.nextCursor() == ScanPage.END) {
      keys.forEach(
          (key, copy) -> {
            Entry entry = copy.entry();
            boolean isNew = isFlushed || !copy.existed();
            if (entry != null && isNew && key.database() == there) {
              rows.add(new ScanPage.Row(key.inDatabase(database), entry));
            }
          });
    }
    return new ScanPage(page.nextCursor(), rows);
  }
}
