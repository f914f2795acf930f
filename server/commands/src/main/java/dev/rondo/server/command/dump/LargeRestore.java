package dev.rondo.server.command.dump;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.LargeValues;
import dev.rondo.cluster.data.keyspace.NewCollection;
import dev.rondo.server.command.Steps;
import dev.rondo.server.redis.rdb.BadPayloadException;
import dev.rondo.server.redis.rdb.RdbPayload;
import dev.rondo.server.redis.rdb.RestoredValue;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.ListPositions;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.stream.StreamKeys;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Builds the collection of a large payload part by part. For an {@linkplain LargeValues#isAtomic
 * atomic} write it stays in memory as long as it fits. Used by one thread, which may block.
 */
final class LargeRestore implements AutoCloseable {
  /** The limit of a transaction's changes, because a write holds them several times. */
  private static final long MAX_HELD_BYTES = MapElements.MAX_COPIED_BYTES / 2;

  private final Keyspace keyspace;
  private final Key key;
  private final long maxHeldBytes;
  private @Nullable DataType type;

  /** The elements that are in memory; empty once there is a {@link #collection}. */
  private ElementEdits held = new ElementEdits();

  private long heldBytes;
  private @Nullable NewCollection collection;
  private byte[] listPosition = ListPositions.first();

  LargeRestore(Keyspace keyspace, Key key, LargeValues limits) {
    this.maxHeldBytes = limits.isAtomic() ? MAX_HELD_BYTES : 0;
    this.keyspace = keyspace;
    this.key = key;
  }

  /**
   * Returns the change that stores the value with an expiry; fails as {@link RdbPayload#restore}.
   */
  LongFunction<Change<Boolean>> read(RdbPayload payloads, byte[] payload) {
    payloads.restoreInParts(payload, this::add);
    if (collection != null) {
      Entry contents = collection.finish().orElseThrow(BadPayloadException::dataFormat);
      return at -> Change.adopt(true, contents, at);
    }
    DataType of = type;
    if (of == null) {
      throw BadPayloadException.dataFormat();
    }
    return at -> Change.putCollection(true, of, held, at);
  }

  private void add(RestoredValue part) {
    if (part instanceof RestoredValue.ListValue list) {
      for (byte[] item : list.elements()) {
        add(DataType.LIST, listPosition, item);
        listPosition = ListPositions.after(listPosition);
      }
      return;
    }
    var put = (Change.PutCollection) DumpedValue.put(true, part, Entry.NO_EXPIRY).effect();
    if (part instanceof RestoredValue.StreamValue stream && !stream.entries().isEmpty()) {
      put.edits().remove(StreamKeys.metadata()); // the last part has the metadata
    }
    put.edits().forEachPut((name, value) -> add(put.type(), name, value));
  }

  private void add(DataType of, byte[] name, byte[] value) {
    type = of;
    heldBytes += ElementEdits.EDIT_BYTES + name.length + value.length;
    if (collection == null && heldBytes > maxHeldBytes) {
      collection = keyspace.newCollection(key, of);
      held.forEachPut(Steps.adding(collection));
      held = new ElementEdits();
    }
    if (collection != null) {
      Steps.adding(collection).accept(name, value);
    } else if (held.puts(name)) {
      throw BadPayloadException.dataFormat();
    } else {
      held.put(name, value);
    }
  }

  @Override
  public void close() {
    if (collection != null) {
      collection.close();
    }
  }
}
