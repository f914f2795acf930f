package dev.rondo.server.command.streams;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Events;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.replies.LongReply;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.stream.StreamId;
import dev.rondo.storage.stream.StreamMetadata;
import java.util.List;
import java.util.Optional;

/** Commands on the entries of a stream, without regard to groups. */
final class EntryCommands {
  private EntryCommands() {}

  static void xadd(Invocation call) {
    AddOptions options = AddOptions.ofAdd(call);
    int fields = options.fieldsAndValues().size();
    if (fields < 2 || fields % 2 != 0) {
      throw CommandException.wrongArity(call.spec().name());
    }
    StreamIds.Partial id = options.id();
    if (id != null && id.hasSequence() && id.id().equals(StreamId.MIN)) {
      throw CommandException.refusal("ERR The ID specified in XADD must be greater than 0-0");
    }

    call.<Optional<StreamId>>update(
        call.key(1),
        (current, nowMillis) -> {
          StreamView stream = StreamView.of(current);
          if (!stream.exists() && !options.create()) {
            return Change.keep(Optional.empty());
          }
          StreamEdits edits = new StreamEdits(stream);
          StreamId added = edits.add(id, options.fieldsAndValues(), nowMillis);
          edits.trim(options.trim());
          return edits.change(Optional.of(added));
        },
        (added, out) -> {
          if (added.isPresent()) {
            out.bulk(added.get().toText());
          } else {
            out.nil();
          }
        });
  }

  static void xtrim(Invocation call) {
    Trim trim = AddOptions.ofTrim(call).trim();
    call.update(
        call.key(1),
        (current, _) -> {
          StreamEdits edits = new StreamEdits(StreamView.of(current));
          return edits.change(edits.trim(trim));
        },
        (removed, out) -> out.integer(removed));
  }

  static void xlen(Invocation call) {
    call.read(call.key(1), (entry, out) -> out.integer(StreamView.of(entry).length()));
  }

  static void xdel(Invocation call) {
    call.update(
        call.key(1),
        (current, _) -> {
          StreamView stream = StreamView.of(current);
          if (!stream.exists()) {
            return Change.keep(0);
          }
          StreamEdits edits = new StreamEdits(stream);
          int deleted = 0;
          for (StreamId id : ids(call, 2)) {
            deleted += edits.delete(id) ? 1 : 0;
          }
          return edits.change(deleted);
        },
        (deleted, out) -> out.integer(deleted));
  }

  /** The ids from a position to the end. */
  static List<StreamId> ids(Invocation call, int from) {
    return new Arguments(call.arguments(), from).rest().stream().map(StreamIds::parse).toList();
  }

  /** XRANGE or, from the end, XREVRANGE. */
  static Handler range(boolean reversed) {
    return call -> {
      StreamId from = StreamIds.start(call.argument(reversed ? 3 : 2));
      StreamId to = StreamIds.end(call.argument(reversed ? 2 : 3));
      long count = -1;
      for (Arguments in = new Arguments(call.arguments(), 4); in.hasNext(); ) {
        Arguments.require(in.take("COUNT"));
        count = Math.max(0, in.nextLong());
      }
      long wanted = count;
      call.readLong(
          call.key(1),
          entry -> {
            StreamView stream = StreamView.of(entry);
            if (stream.exists() && wanted == 0) {
              return LongReply.of(ReplyWriter::nilArray);
            }
            List<StreamEntry> range = stream.lazyRange(from, to, Math.max(0, wanted), reversed);
            return LongReply.of(
                out -> out.array(range.size()), range.size(), (out, i) -> range.get(i).write(out));
          });
    };
  }

  static void xsetid(Invocation call) {
    StreamId id = StreamIds.parse(call.argument(2));
    long entriesAdded = -1;
    StreamId maxDeletedId = StreamId.MIN;
    for (Arguments in = new Arguments(call.arguments(), 3); in.hasNext(); ) {
      if (in.nextIs("ENTRIESADDED", "MAXDELETEDID")) {
        entriesAdded = Numbers.atLeast(0, in.nextLong(), "ERR entries_added must be positive");
      } else {
        maxDeletedId = StreamIds.parse(in.next());
        if (id.isBefore(maxDeletedId)) {
          throw CommandException.refusal(
              "ERR The ID specified in XSETID is smaller than the provided max_deleted_entry_id");
        }
      }
    }
    StreamMetadata asked = new StreamMetadata(id, entriesAdded, maxDeletedId);
    call.update(
        call.key(1),
        (current, _) -> setMetadata(StreamView.of(current), asked),
        (_, out) -> out.ok());
  }

  /**
   * Changes the metadata of a stream.
   *
   * @param asked the new values; -1 or 0-0 means unchanged, except for the last id
   */
  private static Change<Boolean> setMetadata(StreamView stream, StreamMetadata asked) {
    if (!stream.exists()) {
      throw CommandException.noSuchKey();
    }
    if (asked.lastId().isBefore(stream.metadata().maxDeletedId())) {
      throw CommandException.refusal(
          "ERR The ID specified in XSETID is smaller than current max_deleted_entry_id");
    }
    if (stream.length() > 0) {
      if (asked.lastId().isBefore(stream.id(stream.length() - 1))) {
        throw CommandException.refusal(
            "ERR The ID specified in XSETID is smaller than the target stream top item");
      }
      if (asked.entriesAdded() != -1 && stream.length() > asked.entriesAdded()) {
        throw CommandException.refusal(
            "ERR The entries_added specified in XSETID is smaller than the target stream length");
      }
    }
    StreamMetadata before = stream.metadata();
    StreamEdits edits = new StreamEdits(stream);
    edits.putMetadata(
        new StreamMetadata(
            asked.lastId(),
            asked.entriesAdded() == -1 ? before.entriesAdded() : asked.entriesAdded(),
            asked.maxDeletedId().equals(StreamId.MIN)
                ? before.maxDeletedId()
                : asked.maxDeletedId()));
    edits.publish(Events.XSETID);
    return edits.change(true);
  }
}
