package dev.rondo.server.command.streams;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.storage.entry.WorkMemory;
import dev.rondo.storage.stream.StreamFields;
import dev.rondo.storage.stream.StreamId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A stream entry in a reply.
 *
 * @param stored its fields, see {@link StreamFields}; null when it was deleted and is still pending
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record StreamEntry(StreamId id, byte @Nullable [] stored) {
  /** Counts this entry as {@link WorkMemory}, and returns it. */
  StreamEntry kept() {
    WorkMemory.current().addElements(1, stored == null ? 0 : stored.length);
    return this;
  }

  /** Writes {@code [id, [field, value, ...]]}. */
  void write(ReplyWriter out) {
    out.array(2);
    writeParts(out);
  }

  /** Writes the id and the fields, as two replies. */
  void writeParts(ReplyWriter out) {
    out.bulk(id.toText());
    if (stored == null) {
      out.nilArray();
    } else {
      out.array(StreamFields.count(stored));
      StreamFields.forEach(stored, (offset, length) -> out.bulk(stored, offset, length));
    }
  }

  /** Writes entries as an array. */
  static void writeAll(List<StreamEntry> entries, ReplyWriter out) {
    out.array(entries.size());
    entries.forEach(entry -> entry.write(out));
  }

  /** Writes ids as an array. */
  static void writeIds(List<StreamId> ids, ReplyWriter out) {
    out.array(ids.size());
    ids.forEach(id -> out.bulk(id.toText()));
  }
}
