package dev.rondo.server.command.streams;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Events;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.HelpReply;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.stream.StreamConsumer;
import dev.rondo.storage.stream.StreamGroup;
import dev.rondo.storage.stream.StreamId;
import dev.rondo.storage.stream.StreamKeys;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** XGROUP, and XACK. */
final class GroupCommands {
  static final Handler HELP =
      HelpReply.of(
          "XGROUP",
          "CREATE <key> <groupname> <id|$> [option]",
          "    Create a new consumer group. Options are:",
          "    * MKSTREAM",
          "      Create the empty stream if it does not exist.",
          "    * ENTRIESREAD entries_read",
          "      Set the group's entries_read counter (internal use).",
          "CREATECONSUMER <key> <groupname> <consumer>",
          "    Create a new consumer in the specified group.",
          "DELCONSUMER <key> <groupname> <consumer>",
          "    Remove the specified consumer.",
          "DESTROY <key> <groupname>",
          "    Remove the specified group.",
          "SETID <key> <groupname> <id|$> [ENTRIESREAD entries_read]",
          "    Set the current group ID and entries_read counter.");

  /** Redis's maximum argument count, enough for each option once. */
  private static final int MAX_TO_CREATE = 8;

  private static final int MAX_TO_SET_ID = 7;

  private GroupCommands() {}

  /**
   * The options after the id.
   *
   * @param makeStream whether a missing stream is created
   * @param entriesRead the value of ENTRIESREAD
   */
  private record Options(boolean makeStream, long entriesRead) {
    static Options parse(Invocation call, boolean mayMakeStream) {
      boolean makeStream = false;
      long entriesRead = StreamGroup.UNKNOWN;
      for (Arguments in = new Arguments(call.arguments(), 5); in.hasNext(); ) {
        if (mayMakeStream && in.take("MKSTREAM")) {
          makeStream = true;
        } else if (in.take("ENTRIESREAD", 1)) {
          entriesRead =
              Numbers.atLeast(
                  StreamGroup.UNKNOWN,
                  in.nextLong(),
                  "ERR value for ENTRIESREAD must be positive or -1");
        } else {
          throw CommandException.subcommandSyntax("xgroup", call.argument(1));
        }
      }
      return new Options(makeStream, entriesRead);
    }

    /** A group cannot have read more entries than were ever added. */
    StreamGroup groupAt(StreamId id, StreamView stream) {
      return new StreamGroup(id, Math.min(entriesRead, stream.metadata().entriesAdded()));
    }
  }

  /** Redis checks the argument count only after validating everything before the id. */
  private static void requireAtMost(int count, Invocation call) {
    if (call.argumentCount() > count) {
      throw CommandException.subcommandSyntax("xgroup", call.argument(1));
    }
  }

  static void create(Invocation call) {
    Options options = Options.parse(call, true);
    byte[] name = call.argument(3);
    call.update(
        call.key(2),
        (current, _) -> {
          StreamView stream = options.makeStream() ? StreamView.of(current) : streamOf(current);
          requireAtMost(MAX_TO_CREATE, call);
          StreamId id = idOf(call, stream, StreamIds::parse);
          StreamGroup state = options.groupAt(id, stream);
          if (stream.group(name) != null) {
            throw CommandException.refusal("BUSYGROUP Consumer Group name already exists");
          }
          StreamEdits edits = new StreamEdits(stream);
          if (!stream.exists()) {
            edits.putMetadata(stream.metadata());
          }
          stream.keysOfGroup(name).forEach(edits.elements()::remove);
          edits.elements().put(StreamKeys.group(name), state.encode());
          edits.publish(Events.XGROUP_CREATE);
          return edits.change(true);
        },
        (_, out) -> out.ok());
  }

  static void setId(Invocation call) {
    Options options = Options.parse(call, false);
    call.update(
        call.key(2),
        (current, _) -> {
          StreamView stream = streamOf(current);
          GroupView group = groupOf(call, stream);
          requireAtMost(MAX_TO_SET_ID, call);
          StreamEdits edits = new StreamEdits(stream);
          StreamId id = idOf(call, stream, StreamIds::parseOrEdge);
          new GroupEdits(group, edits).putState(options.groupAt(id, stream));
          edits.publish(Events.XGROUP_SETID);
          return edits.change(true);
        },
        (_, out) -> out.ok());
  }

  /** An id, or for {@code $} the stream's last one. */
  private static StreamId idOf(
      Invocation call, StreamView stream, Function<byte[], StreamId> parser) {
    byte[] id = call.argument(4);
    return call.argumentIs(4, "$") ? stream.metadata().lastId() : parser.apply(id);
  }

  static void destroy(Invocation call) {
    byte[] name = call.argument(3);
    call.update(
        call.key(2),
        (current, _) -> {
          StreamView stream = streamOf(current);
          if (stream.group(name) == null) {
            return Change.keep(false);
          }
          StreamEdits edits = new StreamEdits(stream);
          stream.keysOfGroup(name).forEach(edits.elements()::remove);
          edits.elements().remove(StreamKeys.group(name));
          // A merge may leave a stream without metadata. Write it, so that the stream does not
          // vanish with its last group.
          edits.putMetadata(stream.metadata());
          edits.publish(Events.XGROUP_DESTROY);
          return edits.change(true);
        },
        (done, out) -> out.integer(done ? 1 : 0));
  }

  static void createConsumer(Invocation call) {
    byte[] consumer = call.argument(4);
    call.update(
        call.key(2),
        (current, nowMillis) -> {
          StreamView stream = streamOf(current);
          GroupView group = groupOf(call, stream);
          if (group.consumer(consumer) != null) {
            return Change.keep(false);
          }
          StreamEdits edits = new StreamEdits(stream);
          new GroupEdits(group, edits)
              .putConsumer(consumer, new StreamConsumer(nowMillis, StreamConsumer.NEVER));
          return edits.change(true);
        },
        (done, out) -> out.integer(done ? 1 : 0));
  }

  static void deleteConsumer(Invocation call) {
    byte[] consumer = call.argument(4);
    call.update(
        call.key(2),
        (current, _) -> {
          StreamView stream = streamOf(current);
          GroupView group = groupOf(call, stream);
          if (group.consumer(consumer) == null) {
            return Change.keep(0);
          }
          StreamEdits edits = new StreamEdits(stream);
          int pending = new GroupEdits(group, edits).removeConsumer(consumer);
          edits.publish(Events.XGROUP_DELCONSUMER);
          return edits.change(pending);
        },
        (pending, out) -> out.integer(pending));
  }

  private static StreamView streamOf(@Nullable Entry entry) {
    StreamView stream = StreamView.of(entry);
    if (!stream.exists()) {
      throw CommandException.refusal(
          "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want"
              + " to use the MKSTREAM option to create an empty stream automatically.");
    }
    return stream;
  }

  private static GroupView groupOf(Invocation call, StreamView stream) {
    GroupView group = stream.group(call.argument(3));
    if (group == null) {
      throw noGroup(call);
    }
    return group;
  }

  /** The error for a missing group, which the call names after its key. */
  static CommandException noGroup(Invocation call) {
    return CommandException.refusal(
        "NOGROUP No such consumer group '%s' for key name '%s'"
            .formatted(
                Bytes.textUntilZero(call.argument(3)), Bytes.textUntilZero(call.argument(2))));
  }

  static void xack(Invocation call) {
    call.update(
        call.key(1),
        (current, _) -> {
          StreamView stream = StreamView.of(current);
          GroupView group = stream.group(call.argument(2));
          if (group == null) {
            return Change.keep(0);
          }
          List<StreamId> ids = EntryCommands.ids(call, 3);
          StreamEdits edits = new StreamEdits(stream);
          GroupEdits pending = new GroupEdits(group, edits);
          int acknowledged = 0;
          for (StreamId id : ids) {
            if (pending.delivery(id) != null) {
              pending.removePending(id);
              acknowledged++;
            }
          }
          return edits.change(acknowledged);
        },
        (acknowledged, out) -> out.integer(acknowledged));
  }
}
