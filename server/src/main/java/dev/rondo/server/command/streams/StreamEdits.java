package dev.rondo.server.command.streams;

import dev.rondo.cluster.keyspace.Change;
import dev.rondo.cluster.keyspace.KeyEvent;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Events;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.stream.StreamFields;
import dev.rondo.storage.stream.StreamFigures;
import dev.rondo.storage.stream.StreamId;
import dev.rondo.storage.stream.StreamKeys;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What one command changes in a stream's entries, as edits of elements. */
final class StreamEdits {
  private final StreamView stream;
  private final ElementEdits edits = new ElementEdits();
  private final List<KeyEvent> events = new ArrayList<>();
  private StreamFigures figures;
  private @Nullable StreamId added;

  /**
   * @param stream as it was before
   */
  StreamEdits(StreamView stream) {
    this.stream = stream;
    this.figures = stream.figures();
  }

  /**
   * Adds an entry behind all others.
   *
   * @param asked the id it is to get; null for any
   * @return the id it got
   * @throws CommandException when it would not be the highest
   */
  StreamId add(StreamIds.@Nullable Partial asked, List<byte[]> fieldsAndValues, long nowMillis) {
    StreamId last = figures.lastId();
    if (last.equals(StreamId.MAX)) {
      throw new CommandException(
          "ERR The stream has exhausted the last possible ID, unable to add more items");
    }
    StreamId id = idFor(asked, last, nowMillis);
    if (id == null || !id.isAfter(last)) {
      throw new CommandException(
          "ERR The ID specified in XADD is equal or smaller than the target stream top item");
    }
    edits.put(StreamKeys.entry(id), StreamFields.encode(fieldsAndValues));
    putFigures(new StreamFigures(id, figures.entriesAdded() + 1, figures.maxDeletedId()));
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

  /** Cuts entries off the beginning, also the one just added; returns how many. */
  int trim(Trim trim) {
    StreamId last = added;
    int length = stream.length() + (last == null ? 0 : 1);
    Trim.Ids ids = place -> last != null && place == stream.length() ? last : stream.id(place);
    int excess = trim.excess(length, ids);
    for (int i = 0; i < excess; i++) {
      edits.remove(StreamKeys.entry(ids.get(i)));
    }
    if (excess > 0) {
      publish(Events.XTRIM);
    }
    return excess;
  }

  /** Deletes entries; returns how many there were. */
  int delete(List<StreamId> ids) {
    int deleted = 0;
    StreamId highest = figures.maxDeletedId();
    for (StreamId id : ids) {
      byte[] key = StreamKeys.entry(id);
      if (stream.contains(id) && !edits.removes(key)) {
        edits.remove(key);
        highest = StreamId.max(highest, id);
        deleted++;
      }
    }
    if (deleted > 0) {
      publish(Events.XDEL);
    }
    if (highest.isAfter(figures.maxDeletedId())) {
      putFigures(new StreamFigures(figures.lastId(), figures.entriesAdded(), highest));
    }
    return deleted;
  }

  void putFigures(StreamFigures changed) {
    figures = changed;
    edits.put(StreamKeys.figures(), changed.encode());
  }

  /** Publishes an event. */
  void publish(KeyEvent event) {
    events.add(event);
  }

  /** Takes edits of a group. */
  ElementEdits elements() {
    return edits;
  }

  /** Answers, and lets the key hold the stream as it is now. */
  <T> Change<T> change(T result) {
    return Change.edit(result, DataType.STREAM, edits).as(List.copyOf(events));
  }
}
