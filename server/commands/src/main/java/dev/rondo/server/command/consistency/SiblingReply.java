package dev.rondo.server.command.consistency;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.streams.StreamDump;
import dev.rondo.storage.entry.ConflictingElements;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.Scores;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.entry.StringParts;
import dev.rondo.storage.stream.StreamId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The reply of SIBLINGS: {@code [context, conflicts]}, or {@code [context, conflicts, others]}
 * after concurrent writes of different types.
 *
 * <p>The conflicts of a string are its values. Those of a hash or a sorted set are the elements
 * with several values, as {@code [[element, [value ...]] ...]}. The latest value comes first. Sets,
 * lists and streams have no conflicts: set members have no values, and a list shows all items
 * written to the same position.
 *
 * <p>The others are the hidden types, as {@code [[type, contents] ...]}: a string's values, or a
 * collection's elements as the usual commands list them.
 */
final class SiblingReply {
  private SiblingReply() {}

  /** Writes the answer for an entry, which is loaded. */
  static void write(Entry entry, ReplyWriter out) {
    List<DataType> others =
        entry.elements() instanceof ConflictingElements several
            ? Arrays.stream(DataType.values())
                .filter(type -> type != entry.type() && !several.of(type).isEmpty())
                .toList()
            : List.of();
    out.array(others.isEmpty() ? 2 : 3);
    out.bulk(SiblingContext.format(entry.version().changes()));
    writeConflicts(entry.type(), entry.shownElements(), out);
    if (entry.elements() instanceof ConflictingElements several) {
      out.array(others.size());
      for (DataType other : others) {
        out.array(2);
        out.bulk(other.redisName());
        if (other == DataType.STREAM) {
          writeEntries(
              new Entry(other, entry.version(), Entry.NO_EXPIRY, 0, several.of(other)), out);
        } else {
          writeContents(other, several.of(other), out);
        }
      }
    }
  }

  private static void writeEntries(Entry stream, ReplyWriter out) {
    List<Map.Entry<StreamId, List<byte[]>>> entries = StreamDump.of(stream).entries();
    out.array(entries.size());
    for (Map.Entry<StreamId, List<byte[]>> entry : entries) {
      out.array(2);
      out.bulk(entry.getKey().toText());
      out.array(entry.getValue().size());
      entry.getValue().forEach(out::bulk);
    }
  }

  private static void writeConflicts(DataType type, Elements shown, ReplyWriter out) {
    if (type == DataType.STRING && shown instanceof MapElements parts) {
      writeParts(parts, out);
      return;
    }
    if (!(shown instanceof MapElements elements)) {
      writeValues(type, (SingleElement) shown, out);
      return;
    }
    boolean hasValues = type == DataType.HASH || type == DataType.SORTED_SET;
    int[] places =
        IntStream.range(0, hasValues ? elements.size() : 0)
            .filter(i -> elements.element(i).withoutTally().siblings() > 1)
            .toArray();
    out.array(places.length);
    for (int place : places) {
      out.array(2);
      out.bulk(elements.key(place));
      writeValues(type, elements.element(place), out);
    }
  }

  /** A string stored in parts has only one value, because its parts are merged individually. */
  private static void writeParts(MapElements parts, ReplyWriter out) {
    out.array(1);
    out.bulk(StringParts.value(parts));
  }

  private static void writeValues(DataType type, SingleElement stored, ReplyWriter out) {
    SingleElement element = stored.withoutTally();
    out.array(element.siblings());
    for (int i = 0; i < element.siblings(); i++) {
      writeValue(type, element.value(i), out);
    }
  }

  private static void writeContents(DataType type, Elements contents, ReplyWriter out) {
    if (type == DataType.STRING && contents instanceof MapElements parts) {
      writeParts(parts, out);
      return;
    }
    if (!(contents instanceof MapElements elements)) {
      writeValues(type, (SingleElement) contents, out);
      return;
    }
    boolean hasKeys = type != DataType.LIST;
    boolean hasValues = type != DataType.SET;
    out.array(elements.size() * (hasKeys && hasValues ? 2 : 1));
    for (int i = 0; i < elements.size(); i++) {
      if (hasKeys) {
        out.bulk(elements.key(i));
      }
      if (hasValues) {
        writeValue(type, elements.value(i), out);
      }
    }
  }

  private static void writeValue(DataType type, byte[] value, ReplyWriter out) {
    switch (type) {
      case HASH -> out.bulk(value, HashFields.offset(value), HashFields.length(value));
      case SORTED_SET -> out.real(Scores.decode(value));
      case STRING, LIST, SET -> out.bulk(value);
      case STREAM -> throw new IllegalStateException("a stream is written by its entries");
    }
  }
}
