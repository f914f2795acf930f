package dev.rondo.server.command.dump;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.NewCollection;
import dev.rondo.server.command.Steps;
import dev.rondo.server.redis.rdb.BadPayloadException;
import dev.rondo.server.redis.rdb.RdbPayload;
import dev.rondo.server.redis.rdb.RestoredValue;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.ListPositions;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.stream.StreamKeys;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Builds the collection of a large payload part by part. Used by one thread, which may block. */
final class LargeRestore implements AutoCloseable {
  private final Keyspace keyspace;
  private final Key key;
  private @Nullable NewCollection collection;
  private byte[] listPosition = ListPositions.first();

  LargeRestore(Keyspace keyspace, Key key) {
    this.keyspace = keyspace;
    this.key = key;
  }

  /** Returns the entry for the key to adopt; fails as {@link RdbPayload#restore}. */
  Entry read(RdbPayload payloads, byte[] payload) {
    payloads.restoreInParts(payload, this::add);
    return Optional.ofNullable(collection)
        .flatMap(NewCollection::finish)
        .orElseThrow(BadPayloadException::dataFormat);
  }

  private void add(RestoredValue part) {
    if (part instanceof RestoredValue.ListValue list) {
      for (byte[] item : list.elements()) {
        adding(DataType.LIST).accept(listPosition, item);
        listPosition = ListPositions.after(listPosition);
      }
      return;
    }
    var put = (Change.PutCollection) DumpedValue.put(true, part, Entry.NO_EXPIRY).effect();
    if (part instanceof RestoredValue.StreamValue stream && !stream.entries().isEmpty()) {
      put.edits().remove(StreamKeys.metadata()); // the last part has the metadata
    }
    put.edits().forEachPut(adding(put.type()));
  }

  private BiConsumer<byte[], byte[]> adding(DataType type) {
    if (collection == null) {
      collection = keyspace.newCollection(key, type);
    }
    return Steps.adding(collection);
  }

  @Override
  public void close() {
    if (collection != null) {
      collection.close();
    }
  }
}
