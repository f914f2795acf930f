package dev.rondo.server.command.streams;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.stream.StreamDelivery;
import dev.rondo.storage.stream.StreamId;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of XCLAIM after key, group and consumer.
 *
 * @param minIdleMillis the minimum idle time; 0 for none
 * @param ids the entries
 * @param deliveredMillis the delivery time to set; -1 for now
 * @param deliveries the delivery count to set; -1 for the default increment
 * @param force whether entries that are not pending are claimed, too
 * @param justId whether only ids are returned
 * @param lastId the lower bound for the group's last delivered id
 */
record ClaimOptions(
    long minIdleMillis,
    List<StreamId> ids,
    long deliveredMillis,
    long deliveries,
    boolean force,
    boolean justId,
    StreamId lastId) {
  ClaimOptions {
    ids = List.copyOf(ids);
  }

  /**
   * Reads {@code min-idle-time id [id ...] [option ...]}; the options begin at the first argument
   * that is not an id.
   *
   * @param nowMillis what IDLE is counted back from
   */
  static ClaimOptions parse(Invocation call, long nowMillis) {
    long minIdleMillis = minIdleMillis(call, "XCLAIM");
    List<StreamId> ids =
        new Arguments(call.arguments(), 5)
            .rest().stream()
                .map(text -> StreamIds.parseOrNull(text, 0))
                .takeWhile(Objects::nonNull)
                .toList();
    long delivered = -1;
    long deliveries = -1;
    boolean force = false;
    boolean justId = false;
    StreamId lastId = StreamId.MIN;
    for (Arguments in = new Arguments(call.arguments(), 5 + ids.size()); in.hasNext(); ) {
      if (in.take("FORCE")) {
        force = true;
      } else if (in.take("JUSTID")) {
        justId = true;
      } else if (in.take("IDLE", 1)) {
        delivered = nowMillis - number(in, "IDLE");
      } else if (in.take("TIME", 1)) {
        delivered = number(in, "TIME");
      } else if (in.take("RETRYCOUNT", 1)) {
        deliveries = number(in, "RETRYCOUNT");
      } else if (in.take("LASTID", 1)) {
        lastId = StreamIds.parse(in.next());
      } else {
        throw CommandException.refusal(
            "ERR Unrecognized XCLAIM option '" + Bytes.textUntilZero(in.next()) + "'");
      }
    }
    return new ClaimOptions(minIdleMillis, ids, delivered, deliveries, force, justId, lastId);
  }

  /** Reads the fifth argument of XCLAIM or XAUTOCLAIM. */
  static long minIdleMillis(Invocation call, String command) {
    String error = "ERR Invalid min-idle-time argument for " + command;
    return Math.max(0, Numbers.parseLong(call.argument(4), error));
  }

  private static long number(Arguments in, String option) {
    return Numbers.parseLong(in.next(), "ERR Invalid " + option + " option argument for XCLAIM");
  }

  /** Whether a pending entry is claimed. */
  boolean claims(StreamDelivery delivery, long nowMillis) {
    return minIdleMillis == 0 || nowMillis - delivery.deliveredMillis() >= minIdleMillis;
  }

  /**
   * The delivery state of an entry after it is claimed.
   *
   * @param before the previous state; null if the entry was not pending
   */
  StreamDelivery claimed(@Nullable StreamDelivery before, byte[] consumer, long nowMillis) {
    boolean possible = deliveredMillis >= 0 && deliveredMillis <= nowMillis;
    long count = before == null ? 1 : before.deliveries();
    if (deliveries >= 0) {
      count = deliveries;
    } else if (!justId) {
      count++;
    }
    return new StreamDelivery(possible ? deliveredMillis : nowMillis, count, consumer);
  }
}
