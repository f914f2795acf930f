package dev.rondo.server.command.streams;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.streams.GroupView.Consumer;
import dev.rondo.server.command.streams.GroupView.Pending;
import dev.rondo.server.command.table.HelpReply;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.stream.StreamConsumer;
import dev.rondo.storage.stream.StreamGroup;
import dev.rondo.storage.stream.StreamId;
import dev.rondo.storage.stream.StreamMetadata;
import java.time.InstantSource;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** XINFO. */
final class InfoCommands {
  static final Handler HELP =
      HelpReply.of(
          "XINFO",
          "CONSUMERS <key> <groupname>",
          "    Show consumers of <groupname>.",
          "GROUPS <key>",
          "    Show the stream consumer groups.",
          "STREAM <key> [FULL [COUNT <count>]",
          "    Show information about the stream.");

  private static final long DEFAULT_COUNT = 10;

  /** Redis's default maximum number of entries per block. */
  private static final int BLOCK_ENTRIES = 100;

  private final InstantSource clock;

  /**
   * @param clock the time, to compute how long consumers have been idle
   */
  InfoCommands(InstantSource clock) {
    this.clock = clock;
  }

  static void stream(Invocation call) {
    call.read(
        call.key(2),
        (entry, out) -> {
          StreamView stream = requireStream(entry);
          if (call.argumentCount() == 3) {
            write(stream, out);
          } else {
            writeFull(stream, countOfFull(call), out);
          }
        });
  }

  private static StreamView requireStream(@Nullable Entry entry) {
    StreamView stream = StreamView.of(entry);
    if (!stream.exists()) {
      throw CommandException.noSuchKey();
    }
    return stream;
  }

  private static long countOfFull(Invocation call) {
    Arguments in = new Arguments(call.arguments(), 3);
    if (!in.take("FULL") || (in.hasNext() && !(in.take("COUNT") && in.remaining() == 1))) {
      throw CommandException.subcommandSyntax("xinfo", call.argument(1));
    }
    long count = in.hasNext() ? in.nextLong() : DEFAULT_COUNT;
    return count < 0 ? DEFAULT_COUNT : count;
  }

  private static void write(StreamView stream, ReplyWriter out) {
    out.map(10);
    writeMetadata(stream, out);
    out.bulk("groups");
    out.integer(stream.groupCount());
    int length = stream.length();
    out.bulk("first-entry");
    writeEntry(length == 0 ? null : stream.entry(0), out);
    out.bulk("last-entry");
    writeEntry(length == 0 ? null : stream.entry(length - 1), out);
  }

  private static void writeEntry(@Nullable StreamEntry entry, ReplyWriter out) {
    if (entry == null) {
      out.nil();
    } else {
      entry.write(out);
    }
  }

  private static void writeMetadata(StreamView stream, ReplyWriter out) {
    StreamMetadata metadata = stream.metadata();
    int blocks = (stream.length() + BLOCK_ENTRIES - 1) / BLOCK_ENTRIES;
    out.bulk("length");
    out.integer(stream.length());
    out.bulk("radix-tree-keys");
    out.integer(blocks);
    out.bulk("radix-tree-nodes");
    out.integer(blocks + 1L);
    writeId("last-generated-id", metadata.lastId(), out);
    writeId("max-deleted-entry-id", metadata.maxDeletedId(), out);
    out.bulk("entries-added");
    out.integer(metadata.entriesAdded());
    writeId("recorded-first-entry-id", stream.firstId(), out);
  }

  private static void writeId(String name, StreamId id, ReplyWriter out) {
    out.bulk(name);
    out.bulk(id.toText());
  }

  private static void writeFull(StreamView stream, long count, ReplyWriter out) {
    out.map(9);
    writeMetadata(stream, out);
    out.bulk("entries");
    StreamEntry.writeAll(stream.lazyRange(StreamId.MIN, StreamId.MAX, count, false), out);
    out.bulk("groups");
    List<GroupView> groups = stream.groups();
    out.array(groups.size());
    groups.forEach(group -> writeFullGroup(stream, group, count, out));
  }

  private static void writeFullGroup(
      StreamView stream, GroupView group, long count, ReplyWriter out) {
    out.map(7);
    out.bulk("name");
    out.bulk(group.name());
    writeProgress(stream, group.state(), out);
    out.bulk("pel-count");
    out.integer(group.pendingCount());
    out.bulk("pending");
    List<Pending> pending = firstPending(group, null, count);
    out.array(pending.size());
    for (Pending each : pending) {
      out.array(4);
      out.bulk(each.id().toText());
      out.bulk(each.delivery().consumer());
      out.integer(each.delivery().deliveredMillis());
      out.integer(each.delivery().deliveries());
    }
    out.bulk("consumers");
    List<Consumer> consumers = group.consumers();
    out.array(consumers.size());
    consumers.forEach(consumer -> writeFullConsumer(group, consumer, count, out));
  }

  private static void writeFullConsumer(
      GroupView group, Consumer consumer, long count, ReplyWriter out) {
    out.map(5);
    out.bulk("name");
    out.bulk(consumer.name());
    out.bulk("seen-time");
    out.integer(consumer.state().seenMillis());
    out.bulk("active-time");
    out.integer(consumer.state().activeMillis());
    out.bulk("pel-count");
    out.integer(group.ownedCount(consumer.name()));
    out.bulk("pending");
    List<Pending> pending = firstPending(group, consumer.name(), count);
    out.array(pending.size());
    for (Pending each : pending) {
      out.array(3);
      out.bulk(each.id().toText());
      out.integer(each.delivery().deliveredMillis());
      out.integer(each.delivery().deliveries());
    }
  }

  private static List<Pending> firstPending(GroupView group, byte @Nullable [] owner, long count) {
    long most = count == 0 ? Long.MAX_VALUE : count;
    return group.pending(owner, StreamId.MIN, StreamId.MAX, most, _ -> true);
  }

  private static void writeProgress(StreamView stream, StreamGroup state, ReplyWriter out) {
    writeId("last-delivered-id", state.lastDeliveredId(), out);
    out.bulk("entries-read");
    boolean known = state.entriesRead() != StreamGroup.UNKNOWN;
    writeNumber(known ? OptionalLong.of(state.entriesRead()) : OptionalLong.empty(), out);
    out.bulk("lag");
    writeNumber(StreamCounters.lag(stream, state), out);
  }

  private static void writeNumber(OptionalLong number, ReplyWriter out) {
    if (number.isPresent()) {
      out.integer(number.getAsLong());
    } else {
      out.nil();
    }
  }

  static void groups(Invocation call) {
    call.read(
        call.key(2),
        (entry, out) -> {
          StreamView stream = requireStream(entry);
          List<GroupView> groups = stream.groups();
          out.array(groups.size());
          for (GroupView group : groups) {
            out.map(6);
            out.bulk("name");
            out.bulk(group.name());
            out.bulk("consumers");
            out.integer(group.consumerCount());
            out.bulk("pending");
            out.integer(group.pendingCount());
            writeProgress(stream, group.state(), out);
          }
        });
  }

  void consumers(Invocation call) {
    call.read(
        call.key(2),
        (entry, out) -> {
          GroupView group = requireStream(entry).group(call.argument(3));
          if (group == null) {
            throw GroupCommands.noGroup(call);
          }
          long nowMillis = clock.millis();
          List<Consumer> consumers = group.consumers();
          out.array(consumers.size());
          consumers.forEach(consumer -> write(group, consumer, nowMillis, out));
        });
  }

  private static void write(GroupView group, Consumer consumer, long nowMillis, ReplyWriter out) {
    StreamConsumer state = consumer.state();
    boolean wasActive = state.activeMillis() != StreamConsumer.NEVER;
    out.map(4);
    out.bulk("name");
    out.bulk(consumer.name());
    out.bulk("pending");
    out.integer(group.ownedCount(consumer.name()));
    out.bulk("idle");
    out.integer(Math.max(0, nowMillis - state.seenMillis()));
    out.bulk("inactive");
    out.integer(wasActive ? Math.max(0, nowMillis - state.activeMillis()) : -1);
  }
}
