package dev.rondo.cluster.claim;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.keyspace.Change;
import dev.rondo.cluster.keyspace.Insertion;
import dev.rondo.cluster.keyspace.KeyEvent;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.keyspace.Update;
import dev.rondo.cluster.replica.RecordedEvents;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanPage;
import dev.rondo.storage.store.StoreTransaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A transaction's view of entries that were read before. It stores nothing, and collects the
 * changes.
 */
final class DetachedView implements Transaction.View {
  /** Ends a run of the work that needs more than was read. */
  static final class Missing extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Key key;

    private Missing(Key key) {
      super("the work needs more of a key", null, false, false);
      this.key = key;
    }

    Key key() {
      return key;
    }
  }

  private final Replica local;
  private final long actor;
  private final Inputs inputs;
  private final long nowMillis;
  private final @Nullable RecordedEvents recorder;
  private final Map<Key, Entry> written = new HashMap<>();
  private final Map<Key, List<Change.Effect>> effects = new LinkedHashMap<>();
  private final Map<Key, Insertion> insertions = new HashMap<>();
  private final Set<Key> held = new HashSet<>();

  /**
   * @param actor names the writes in the versions that the work sees
   */
  DetachedView(Replica local, long actor, Inputs inputs, long nowMillis) {
    this.local = local;
    this.actor = actor;
    this.inputs = inputs;
    this.nowMillis = nowMillis;
    this.recorder = local.writes().recorder();
  }

  /** What the work did to each key that was read. */
  Map<Key, List<Change.Effect>> effects() {
    return effects;
  }

  /** What it inserted; a key that was not read is assumed to have the right type. */
  Map<Key, Insertion> insertions() {
    return insertions;
  }

  /** The keys whose entries the work keeps; see {@link #hold}. */
  Set<Key> held() {
    return held;
  }

  /** Publishes the events of the work, except those of {@link #insertions}. */
  void publish() {
    if (recorder != null) {
      recorder.publish(local.events());
    }
  }

  @Override
  public long nowMillis() {
    return nowMillis;
  }

  @Override
  public @Nullable Entry stored(Key key) {
    if (!inputs.has(key)) {
      throw new Missing(key);
    }
    return written.containsKey(key) ? written.get(key) : inputs.get(key);
  }

  @Override
  public @Nullable Entry peek(Key key) {
    Entry entry = stored(key);
    return entry != null && entry.isLive(nowMillis) ? entry : null;
  }

  @Override
  public @Nullable Entry read(Key key) {
    Entry entry = peek(key);
    if (entry != null && !entry.isLoaded()) {
      throw new Missing(key);
    }
    return entry;
  }

  @Override
  public StoreTransaction.Held hold(Key key) {
    if (read(key) == null) {
      return StoreTransaction.Held.of(null);
    }
    held.add(key);
    return inputs.held(key);
  }

  @Override
  public <R extends @Nullable Object> R update(Key key, Update<R> update) {
    if (update instanceof Insertion insertion) {
      Entry known = inputs.has(key) ? peek(key) : null;
      if (known != null && known.type() != insertion.type()) {
        return update.apply(known, nowMillis).result();
      }
      insertions.put(key, insertion);
      return update.apply(null, nowMillis).result();
    }
    Entry current = update.needsElements() ? read(key) : peek(key);
    Change<R> change = update.apply(current, nowMillis);
    if (change.effect() instanceof Change.Expire) {
      current = read(key); // its new version has the same elements
    }
    Entry stored = stored(key);
    // the key's coordinator publishes that it has expired
    Entry before = current == null && stored != null ? stored.asTombstone() : stored;
    Entry after =
        local
            .writes()
            .version(actor, key, before, (same, now) -> change, nowMillis, recorder)
            .written();
    if (after != null) {
      written.put(key, after);
      effects.computeIfAbsent(key, first -> new ArrayList<>(1)).add(change.effect());
    }
    return change.result();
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
    return local.keyspace().size(database);
  }

  @Override
  public long sizeWithExpiry(int database) {
    return local.keyspace().sizeWithExpiry(database);
  }

  @Override
  public ScanPage scan(int database, long cursor, int maxKeys) {
    throw needsEverything();
  }

  private static ClusterException needsEverything() {
    return ClusterException.unavailable("no command can lock all keys of a cluster");
  }
}
