package dev.rondo.cluster.data.replica;

import dev.rondo.cluster.async.Completions;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.StoreTransaction;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** This node's copy of a key; an entry that has seen nothing if there is no row. */
public final class OwnCopy implements RangeSource {

  private final Replica replica;
  private final Key key;
  private StoreTransaction.@Nullable Held held;

  public OwnCopy(Replica replica, Key key) {
    this.replica = replica;
    this.key = key;
  }

  @Override
  public void open(Completion<Entry> opened) {
    close();
    replica.hold(
        key,
        Completions.map(
            opened,
            snapshot -> {
              held = snapshot;
              return Objects.requireNonNullElse(snapshot.entry(), StoredRow.ABSENT.entry());
            }));
  }

  @Override
  public void close() {
    if (held != null) {
      held.close();
      held = null;
    }
  }
}
