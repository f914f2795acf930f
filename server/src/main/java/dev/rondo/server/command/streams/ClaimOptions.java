package dev.rondo.server.command.streams;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.text.Numbers;
import dev.rondo.storage.stream.StreamDelivery;
import dev.rondo.storage.stream.StreamId;
import java.util.ArrayList;
import java.util.List;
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
    List<StreamId> ids = new ArrayList<>();
    int at = 5;
    for (; at < call.argumentCount(); at++) {
      StreamId id = StreamIds.parseOrNull(call.argument(at), 0);
      if (id == null) {
        break;
      }
      ids.add(id);
    }
    long delivered = -1;
    long deliveries = -1;
    boolean force = false;
    boolean justId = false;
    StreamId lastId = StreamId.MIN;
    for (; at < call.argumentCount(); at++) {
      boolean more = at + 1 < call.argumentCount();
      if (call.argumentIs(at, "FORCE")) {
        force = true;
      } else if (call.argumentIs(at, "JUSTID")) {
        justId = true;
      } else if (more && call.argumentIs(at, "IDLE")) {
        delivered = nowMillis - number(call, ++at, "Invalid IDLE option argument for XCLAIM");
      } else if (more && call.argumentIs(at, "TIME")) {
        delivered = number(call, ++at, "Invalid TIME option argument for XCLAIM");
      } else if (more && call.argumentIs(at, "RETRYCOUNT")) {
        deliveries = number(call, ++at, "Invalid RETRYCOUNT option argument for XCLAIM");
      } else if (more && call.argumentIs(at, "LASTID")) {
        lastId = StreamIds.parse(call.argument(++at));
      } else {
        throw new CommandException(
            "ERR Unrecognized XCLAIM option '" + Bytes.textUntilZero(call.argument(at)) + "'");
      }
    }
    return new ClaimOptions(minIdleMillis, ids, delivered, deliveries, force, justId, lastId);
  }

  /** Reads the fifth argument of XCLAIM or XAUTOCLAIM. */
  static long minIdleMillis(Invocation call, String command) {
    String error = "Invalid min-idle-time argument for " + command;
    return Math.max(0, number(call, 4, error));
  }

  private static long number(Invocation call, int at, String error) {
    if (!Numbers.isLong(call.argument(at))) {
      throw new CommandException("ERR " + error);
    }
    return Numbers.parseLong(call.argument(at));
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
