package dev.rondo.server.command.cluster;

import dev.rondo.cluster.antientropy.RepairStatus;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.replies.Reply;
import dev.rondo.server.redis.syntax.Arguments;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * CLUSTER REPAIR, which is Rondo's own: shows the state of this node's anti-entropy, or starts a
 * pass.
 */
final class RepairReplies {

  private RepairReplies() {}

  /** Runs CLUSTER REPAIR [START | RANGES]. */
  static void run(Invocation call, RepairControl repair) {
    Arguments in = new Arguments(call.arguments(), 2);
    if (!in.hasNext()) {
      call.reply(figures(repair.status().get()));
      return;
    }
    Arguments.require(in.remaining() == 1);
    if (in.nextIs("START", "RANGES")) {
      repair.begin().run();
      call.replyOk();
    } else {
      call.reply(ranges(repair.status().get()));
    }
  }

  /** A map of numbers; times in milliseconds. */
  static Reply figures(RepairStatus status) {
    Map<String, Long> figures = new LinkedHashMap<>();
    figures.put("pressed", status.urgent() ? 1L : 0L);
    figures.put("under-way", status.underWay() ? 1L : 0L);
    figures.put("slots-done", (long) status.slotsDone());
    figures.put("slots", (long) status.slots());
    figures.put("remaining-millis", status.remainingMillis());
    figures.put("passes", status.passes());
    figures.put("last-pass", status.lastPassMillis());
    figures.put("oldest-compared", status.oldestMillis());
    figures.put("incomplete-slots", (long) status.incomplete());
    figures.put("differences", status.differences());
    figures.put("mended", status.repaired());
    figures.put("failures", status.failures());
    figures.put("bytes", status.bytes());
    figures.put("purged", status.purged());
    return out -> {
      out.map(figures.size());
      figures.forEach(
          (name, value) -> {
            out.bulk(name);
            out.integer(value);
          });
    };
  }

  /** For each range its first slot, its last, and when it was last compared with all replicas. */
  static Reply ranges(RepairStatus status) {
    return out -> {
      out.array(status.ranges().size());
      for (RepairStatus.Range range : status.ranges()) {
        out.array(3);
        out.integer(range.first());
        out.integer(range.last());
        out.integer(range.comparedMillis());
      }
    };
  }
}
