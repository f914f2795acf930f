package dev.rondo.cluster.coordinator;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.keyspace.KeyEvent;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.keyspace.Update;
import dev.rondo.cluster.replica.RecordedEvents;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.replica.RowWrite;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanPage;
import dev.rondo.storage.store.StoreTransaction;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A transaction's view of entries that were read from replicas. It stores nothing, and collects the
 * writes.
 */
class DetachedView implements Transaction.View {

  private final Replica local;
  private final long actor;
  private final Map<Key, @Nullable Entry> entries;
  private final Map<Key, Entry> written = new LinkedHashMap<>();
  private final long nowMillis;
  private final @Nullable RecordedEvents recorder;
  private @Nullable Entry adopted;

  /**
   * @param actor names the writes in vector clocks
   * @param stored the entry of each key of the transaction, as it is stored
   */
  DetachedView(Replica local, long actor, Map<Key, @Nullable Entry> stored) {
    this.local = local;
    this.actor = actor;
    this.entries = new HashMap<>(stored);
    this.nowMillis = local.nowMillis();
    this.recorder = local.recorder();
  }

  /** The new entries; one that has adopted a collection is unloaded. */
  final Map<Key, Entry> written() {
    return written;
  }

  /** The entry whose collection a key has adopted; null for none. */
  final @Nullable Entry adopted() {
    return adopted;
  }

  /** A completion that first publishes the events of the transaction. */
  final <T extends @Nullable Object> Completion<T> notifying(Completion<T> done) {
    return Completions.map(
        done,
        result -> {
          if (recorder != null) {
            recorder.publish(local.events());
          }
          return result;
        });
  }

  /** The present entry of a key, also a tombstone or an expired one. */
  final @Nullable Entry stored(Key key) {
    if (!entries.containsKey(key)) {
      throw new IllegalArgumentException("not a key of this transaction: " + key);
    }
    return entries.get(key);
  }

  @Override
  public long nowMillis() {
    return nowMillis;
  }

  @Override
  public @Nullable Entry read(Key key) {
    return peek(key);
  }

  @Override
  public @Nullable Entry peek(Key key) {
    Entry entry = stored(key);
    return entry != null && entry.isLive(nowMillis) ? entry : null;
  }

  @Override
  public StoreTransaction.Held hold(Key key) {
    return StoreTransaction.Held.of(read(key));
  }

  @Override
  public <R extends @Nullable Object> R update(Key key, Update<R> update) {
    RowWrite<R> write = local.version(actor, key, stored(key), update, nowMillis, recorder);
    Entry after = write.written();
    if (after != null) {
      entries.put(key, after);
      written.put(key, after);
      adopted = after.isLoaded() ? adopted : write.adopted();
    }
    return write.result();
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
    return local.size(database);
  }

  @Override
  public long sizeWithExpiry(int database) {
    return local.sizeWithExpiry(database);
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
