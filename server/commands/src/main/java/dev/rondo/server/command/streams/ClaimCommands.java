package dev.rondo.server.command.streams;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.streams.GroupView.Pending;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.stream.StreamDelivery;
import dev.rondo.storage.stream.StreamGroup;
import dev.rondo.storage.stream.StreamId;
import java.util.ArrayList;
import java.util.List;

/** XCLAIM and XAUTOCLAIM: transfer pending entries to another consumer. */
final class ClaimCommands {
  private static final long DEFAULT_COUNT = 100;

  /** XAUTOCLAIM examines at most COUNT times this many pending entries. */
  private static final int ATTEMPTS_FACTOR = 10;

  /** The maximum COUNT of XAUTOCLAIM, as in Redis. */
  private static final long MAX_COUNT = Long.MAX_VALUE / StreamId.BYTES;

  private ClaimCommands() {}

  static void xclaim(Invocation call) {
    call.update(
        call.key(1),
        (current, nowMillis) -> {
          StreamView stream = StreamView.of(current);
          GroupView group = PendingCommands.requireGroup(call, stream);
          return claim(
              stream, group, call.argument(3), ClaimOptions.parse(call, nowMillis), nowMillis);
        },
        ClaimCommands::write);
  }

  /**
   * The claimed entries, for the reply.
   *
   * @param justId whether only ids are returned
   */
  private record Claimed(List<StreamEntry> entries, boolean justId) {}

  private static void write(Claimed claimed, ReplyWriter out) {
    if (claimed.justId()) {
      StreamEntry.writeIds(claimed.entries().stream().map(StreamEntry::id).toList(), out);
    } else {
      StreamEntry.writeAll(claimed.entries(), out);
    }
  }

  private static Change<Claimed> claim(
      StreamView stream, GroupView group, byte[] consumer, ClaimOptions options, long nowMillis) {
    StreamEdits edits = new StreamEdits(stream);
    GroupEdits pending = new GroupEdits(group, edits);
    if (options.lastId().isAfter(group.state().lastDeliveredId())) {
      pending.putState(new StreamGroup(options.lastId(), group.state().entriesRead()));
    }
    List<StreamEntry> claimed = new ArrayList<>();
    for (StreamId id : options.ids()) {
      StreamEntry entry = stream.find(id);
      StreamDelivery before = pending.delivery(id);
      if (entry == null) {
        if (before != null) {
          pending.removePending(id);
        }
      } else if (before == null ? options.force() : options.claims(before, nowMillis)) {
        pending.deliver(id, options.claimed(before, consumer, nowMillis));
        claimed.add(entry.kept());
      }
    }
    pending.seen(consumer, !claimed.isEmpty(), nowMillis);
    return edits.change(new Claimed(claimed, options.justId()));
  }

  /**
   * The arguments of XAUTOCLAIM.
   *
   * @param from the lowest id of a pending entry to look at
   * @param count the maximum number of entries to return
   */
  private record Sweep(long minIdleMillis, StreamId from, long count, boolean justId) {
    static Sweep parse(Invocation call) {
      long minIdleMillis = ClaimOptions.minIdleMillis(call, "XAUTOCLAIM");
      StreamId from = StreamIds.start(call.argument(5));
      long count = DEFAULT_COUNT;
      boolean justId = false;
      for (Arguments in = new Arguments(call.arguments(), 6); in.hasNext(); ) {
        if (in.nextIs("JUSTID", "COUNT")) {
          justId = true;
        } else {
          String error = "ERR COUNT must be > 0";
          count = Numbers.parseAtLeast(1, in.next(), error);
          if (count > MAX_COUNT) {
            throw CommandException.refusal(error);
          }
        }
      }
      return new Sweep(minIdleMillis, from, count, justId);
    }
  }

  /**
   * The result of XAUTOCLAIM.
   *
   * @param cursor where the next call continues; 0-0 when the scan is complete
   * @param deleted pending entries that are no longer in the stream
   */
  private record Swept(StreamId cursor, Claimed claimed, List<StreamId> deleted) {
    void write(ReplyWriter out) {
      out.array(3);
      out.bulk(cursor.toText());
      ClaimCommands.write(claimed, out);
      StreamEntry.writeIds(deleted, out);
    }
  }

  static void xautoclaim(Invocation call) {
    Sweep sweep = Sweep.parse(call);
    call.update(
        call.key(1),
        (current, nowMillis) -> {
          StreamView stream = StreamView.of(current);
          GroupView group = PendingCommands.requireGroup(call, stream);
          return sweep(stream, group, call.argument(3), sweep, nowMillis);
        },
        Swept::write);
  }

  private static Change<Swept> sweep(
      StreamView stream, GroupView group, byte[] consumer, Sweep sweep, long nowMillis) {
    StreamEdits edits = new StreamEdits(stream);
    GroupEdits changes = new GroupEdits(group, edits);
    List<StreamEntry> claimed = new ArrayList<>();
    List<StreamId> deleted = new ArrayList<>();
    int at = group.pendingBelow(sweep.from());
    long attempts = sweep.count() * ATTEMPTS_FACTOR;
    while (at < group.pendingCount()
        && attempts-- > 0
        && claimed.size() + deleted.size() < sweep.count()) {
      Pending pending = group.pending(at++);
      StreamDelivery before = pending.delivery();
      StreamEntry entry = stream.find(pending.id());
      if (entry == null) {
        changes.removePending(pending.id());
        deleted.add(pending.id());
      } else if (sweep.minIdleMillis() == 0
          || nowMillis - before.deliveredMillis() >= sweep.minIdleMillis()) {
        long deliveries = before.deliveries() + (sweep.justId() ? 0 : 1);
        changes.deliver(pending.id(), new StreamDelivery(nowMillis, deliveries, consumer));
        claimed.add(entry.kept());
      }
    }
    changes.seen(consumer, !claimed.isEmpty(), nowMillis);
    StreamId cursor = at < group.pendingCount() ? group.pending(at).id() : StreamId.MIN;
    return edits.change(new Swept(cursor, new Claimed(claimed, sweep.justId()), deleted));
  }
}
