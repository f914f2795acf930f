package dev.rondo.cluster.request.transaction;

import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.cluster.data.keyspace.UsedKey;
import dev.rondo.cluster.data.replica.DetachedRow;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.WriteIntent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finishes the transactions that were in flight when a snapshot of a cluster was taken. As in a
 * running cluster, the transaction table decides each of them. Not thread-safe.
 */
public final class SavedTransactions {
  /**
   * A committed transaction.
   *
   * @param remaining the transaction's keys that have not been finished yet
   */
  private record Committed(long nowMillis, Map<Key, UsedKey> remaining) {}

  private final Function<Key, Optional<Entry>> rows;

  /**
   * The transactions that were looked up. The map is bounded by those in flight at the snapshot.
   */
  private final Map<WriteIntent, Committed> known = new HashMap<>();

  /**
   * @param rows finds a row of the snapshot, merged from all replicas
   */
  public SavedTransactions(Function<Key, Optional<Entry>> rows) {
    this.rows = rows;
  }

  /**
   * Returns a row of the snapshot after its write intents are resolved: with the effects of each
   * transaction that had committed. Must be called only once for each key.
   */
  public Entry finished(Key key, Entry row) {
    Entry result = row;
    Set<Integer> ended = new HashSet<>(); // each scope may have an intent
    for (WriteIntent intent = row.version().intent();
        intent != null;
        intent = row.version().intent(region -> !ended.contains(region))) {
      ended.add(intent.region());
      result = finished(key, result, intent);
    }
    return result;
  }

  private Entry finished(Key key, Entry row, WriteIntent intent) {
    Committed committed = known.computeIfAbsent(intent, this::read);
    UsedKey used = committed.remaining().remove(key);
    if (used == null) {
      return row;
    }
    Entry result = row;
    for (Update<Boolean> update : used.rebasedOn(row.version()).updates()) {
      result = DetachedRow.updated(key, result, update, committed.nowMillis());
    }
    return result;
  }

  /** Reads a transaction's record. One that was not committed yields no keys to change. */
  private Committed read(WriteIntent intent) {
    @Nullable Entry table =
        rows.apply(TransactionTable.keyOf(intent)).filter(row -> !row.isTombstone()).orElse(null);
    byte[] encoded = new TransactionTable(table).entryOf(intent);
    Map<Key, UsedKey> keys = new HashMap<>();
    if (encoded.length == 0) {
      return new Committed(0, keys);
    }
    TransactionRecord entry = TransactionRecord.decode(encoded);
    entry.keys().forEach(used -> keys.put(used.key(), used));
    return new Committed(entry.nowMillis(), keys);
  }
}
