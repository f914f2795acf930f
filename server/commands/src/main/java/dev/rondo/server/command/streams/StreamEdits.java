package dev.rondo.server.command.streams;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Events;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.stream.StreamFields;
import dev.rondo.storage.stream.StreamId;
import dev.rondo.storage.stream.StreamKeys;
import dev.rondo.storage.stream.StreamMetadata;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What one command changes in a stream's entries, as edits of elements. */
final class StreamEdits {
  private final StreamView stream;
  private final ElementEdits edits = new ElementEdits();
  private final List<KeyEvent> events = new ArrayList<>();
  private StreamMetadata metadata;
  private @Nullable StreamId added;

  /**
   * @param stream the stream before the command
   */
  StreamEdits(StreamView stream) {
    this.stream = stream;
    this.metadata = stream.metadata();
  }

  /**
   * Appends an entry.
   *
   * @param asked the requested id; null to generate one
   * @return the assigned id
   * @throws CommandException if the id is not above the stream's last id
   */
  StreamId add(StreamIds.@Nullable Partial asked, List<byte[]> fieldsAndValues, long nowMillis) {
    StreamId last = metadata.lastId();
    if (last.equals(StreamId.MAX)) {
      throw CommandException.refusal(
          "ERR The stream has exhausted the last possible ID, unable to add more items");
    }
    StreamId id = idFor(asked, last, nowMillis);
    if (id == null || !id.isAfter(last)) {
      throw CommandException.refusal(
          "ERR The ID specified in XADD is equal or smaller than the target stream top item");
    }
    edits.put(StreamKeys.entry(id), StreamFields.encode(fieldsAndValues));
    putMetadata(new StreamMetadata(id, metadata.entriesAdded() + 1, metadata.maxDeletedId()));
    added = id;
    publish(Events.XADD);
    return id;
  }

  private static @Nullable StreamId idFor(
      StreamIds.@Nullable Partial asked, StreamId last, long nowMillis) {
    if (asked == null) {
      return Long.compareUnsigned(nowMillis, last.millis()) > 0
          ? new StreamId(nowMillis, 0)
          : last.nextOrNull();
    }
    if (asked.hasSequence() || asked.id().millis() != last.millis()) {
      return asked.id();
    }
    return last.sequence() == -1 ? null : last.nextOrNull();
  }

  /** Trims the oldest entries, possibly including the one just added; returns their number. */
  int trim(Trim trim) {
    StreamId last = added;
    int length = stream.length() + (last == null ? 0 : 1);
    Trim.Ids ids = place -> last != null && place == stream.length() ? last : stream.id(place);
    EntryRemovals removals = new EntryRemovals(stream, this, trim.references());
    int end = trim.end(length, ids);
    int removed = 0;
    for (int place = 0; place < end && trim.wantsMore(length, removed); place++) {
      StreamId id = ids.get(place);
      if (removals.keepsAllFrom(id)) {
        break;
      }
      if (removals.release(id)) {
        edits.remove(StreamKeys.entry(id));
        removed++;
      }
    }
    if (removed > 0) {
      publish(Events.XTRIM);
    }
    return removed;
  }

  /** Deletes an entry; returns whether it existed. */
  boolean delete(StreamId id) {
    byte[] key = StreamKeys.entry(id);
    if (!stream.contains(id) || edits.removes(key)) {
      return false;
    }
    edits.remove(key);
    if (!events.contains(Events.XDEL)) {
      publish(Events.XDEL);
    }
    if (id.isAfter(metadata.maxDeletedId())) {
      putMetadata(new StreamMetadata(metadata.lastId(), metadata.entriesAdded(), id));
    }
    return true;
  }

  void putMetadata(StreamMetadata changed) {
    metadata = changed;
    edits.put(StreamKeys.metadata(), changed.encode());
  }

  /** Publishes an event. */
  void publish(KeyEvent event) {
    events.add(event);
  }

  /** The element edits, to which group changes are added. */
  ElementEdits elements() {
    return edits;
  }

  /** The change that applies these edits, publishes their events and returns the result. */
  <T> Change<T> change(T result) {
    return Change.edit(result, DataType.STREAM, edits).as(List.copyOf(events));
  }
}
