package dev.rondo.server.command.dump;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.server.command.lists.ListItems;
import dev.rondo.server.command.replies.LazyList;
import dev.rondo.server.command.streams.StreamDump;
import dev.rondo.server.redis.rdb.RestoredValue;
import dev.rondo.server.redis.rdb.RestoredValue.HashValue;
import dev.rondo.server.redis.rdb.RestoredValue.ListValue;
import dev.rondo.server.redis.rdb.RestoredValue.SetValue;
import dev.rondo.server.redis.rdb.RestoredValue.SortedSetValue;
import dev.rondo.server.redis.rdb.RestoredValue.StreamValue;
import dev.rondo.server.redis.rdb.RestoredValue.StringValue;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.LiveFields;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.Scores;
import java.util.Map;

/** Converts between entries and the plain values that DUMP writes and RESTORE reads. */
public final class DumpedValue {
  private DumpedValue() {}

  /** The value a loaded entry shows; of a hash, the fields that have not expired. */
  static RestoredValue of(Entry entry, long nowMillis) {
    if (entry.type() != DataType.STRING && entry.shownElements() instanceof MapElements elements) {
      elements.requireFitsMemory();
    }
    return ofAnySize(entry, nowMillis);
  }

  /** As {@link #of}, for a payload that is written in parts. */
  public static RestoredValue ofAnySize(Entry entry, long nowMillis) {
    if (entry.type() == DataType.STRING
        || !(entry.shownElements() instanceof MapElements elements)) {
      return new StringValue(entry.stringValue());
    }
    return switch (entry.type()) {
      case HASH -> hash(elements, nowMillis);
      case LIST -> {
        ListItems items = ListItems.of(entry);
        yield new ListValue(new LazyList<>(items.size(), items::get));
      }
      case SET -> new SetValue(new LazyList<>(elements.size(), elements::key));
      case SORTED_SET ->
          new SortedSetValue(
              new LazyList<>(
                  elements.size(),
                  i -> Map.entry(elements.key(i), Scores.decode(elements.value(i)))));
      case STREAM -> StreamDump.of(entry);
      case STRING -> throw new IllegalStateException("a string of several elements");
    };
  }

  private static HashValue hash(MapElements fields, long nowMillis) {
    LiveFields live = new LiveFields(fields, nowMillis);
    return new HashValue(
        new LazyList<>(
            live.size(),
            i -> {
              int place = live.place(i);
              byte[] stored = fields.value(place);
              return new HashValue.Field(
                  fields.key(place), HashFields.value(stored), HashFields.expireAtMillis(stored));
            }));
  }

  /** Stores a value under a key, with this expiry. */
  static <T> Change<T> put(T result, RestoredValue value, long expireAtMillis) {
    ElementEdits edits = new ElementEdits();
    return switch (value) {
      case StringValue string -> Change.putString(result, string.bytes(), expireAtMillis);
      case ListValue(var elements) ->
          Change.putCollection(
              result, DataType.LIST, ListItems.EMPTY.pushing(elements, false), expireAtMillis);
      case StreamValue stream ->
          Change.putCollection(result, DataType.STREAM, StreamDump.edits(stream), expireAtMillis);
      case SetValue(var members) -> {
        members.forEach(edits::add);
        yield Change.putCollection(result, DataType.SET, edits, expireAtMillis);
      }
      case SortedSetValue(var members) -> {
        members.forEach(member -> edits.put(member.getKey(), Scores.encode(member.getValue())));
        yield Change.putCollection(result, DataType.SORTED_SET, edits, expireAtMillis);
      }
      case HashValue(var fields) -> {
        fields.forEach(field ->
            edits.put(field.name(), HashFields.encode(field.value(), field.expireAtMillis())));
        yield Change.putCollection(result, DataType.HASH, edits, expireAtMillis);
      }
    };
  }
}
