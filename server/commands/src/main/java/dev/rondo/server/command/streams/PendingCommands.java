package dev.rondo.server.command.streams;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.streams.GroupView.Pending;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.stream.StreamId;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** XPENDING. */
final class PendingCommands {
  private static final int SUMMARY_ARGUMENTS = 3;
  private static final int MIN_ARGUMENTS = 6;
  private static final int MAX_ARGUMENTS = 9;

  private final InstantSource clock;

  /**
   * @param clock the time, to compute how long entries have been pending
   */
  PendingCommands(InstantSource clock) {
    this.clock = clock;
  }

  /**
   * The filter for pending entries.
   *
   * @param minIdleMillis how long they must have been pending; 0 for any time
   * @param consumer only entries of this consumer; null for all
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Query(
      StreamId from, StreamId to, long count, long minIdleMillis, byte @Nullable [] consumer) {
    static Query parse(Invocation call) {
      Arguments in = new Arguments(call.arguments(), 3);
      long minIdleMillis = in.take("IDLE") ? in.nextLong() : 0;
      byte[] from = in.next();
      byte[] to = in.next();
      long count = Math.max(0, in.nextLong());
      byte[] consumer = in.hasNext() ? in.next() : null;
      return new Query(StreamIds.start(from), StreamIds.end(to), count, minIdleMillis, consumer);
    }

    List<Pending> of(GroupView group, long nowMillis) {
      return group.pending(
          consumer,
          from,
          to,
          count,
          delivery ->
              minIdleMillis == 0 || nowMillis - delivery.deliveredMillis() >= minIdleMillis);
    }
  }

  void xpending(Invocation call) {
    int arguments = call.argumentCount();
    if (arguments == SUMMARY_ARGUMENTS) {
      call.read(
          call.key(1), (entry, out) -> writeSummary(requireGroup(call, StreamView.of(entry)), out));
      return;
    }
    Arguments.require(arguments >= MIN_ARGUMENTS && arguments <= MAX_ARGUMENTS);
    Query query = Query.parse(call);
    call.read(
        call.key(1), (entry, out) -> write(requireGroup(call, StreamView.of(entry)), query, out));
  }

  /**
   * The group that a call names after its key.
   *
   * @throws CommandException NOGROUP
   */
  static GroupView requireGroup(Invocation call, StreamView stream) {
    GroupView group = stream.group(call.argument(2));
    if (group == null) {
      throw CommandException.refusal(
          "NOGROUP No such key '%s' or consumer group '%s'"
              .formatted(
                  Bytes.textUntilZero(call.argument(1)), Bytes.textUntilZero(call.argument(2))));
    }
    return group;
  }

  private static void writeSummary(GroupView group, ReplyWriter out) {
    int pending = group.pendingCount();
    out.array(4);
    out.integer(pending);
    if (pending == 0) {
      out.nil();
      out.nil();
      out.nilArray();
      return;
    }
    out.bulk(group.pending(0).id().toText());
    out.bulk(group.pending(pending - 1).id().toText());
    List<GroupView.Consumer> busy =
        group.consumers().stream().filter(each -> group.ownedCount(each.name()) > 0).toList();
    out.array(busy.size());
    for (GroupView.Consumer consumer : busy) {
      out.array(2);
      out.bulk(consumer.name());
      out.bulk(Numbers.toBytes(group.ownedCount(consumer.name())));
    }
  }

  private void write(GroupView group, Query query, ReplyWriter out) {
    long nowMillis = clock.millis();
    List<Pending> found = query.of(group, nowMillis);
    out.array(found.size());
    for (Pending pending : found) {
      out.array(4);
      out.bulk(pending.id().toText());
      out.bulk(pending.delivery().consumer());
      out.integer(Math.max(0, nowMillis - pending.delivery().deliveredMillis()));
      out.integer(pending.delivery().deliveries());
    }
  }
}
