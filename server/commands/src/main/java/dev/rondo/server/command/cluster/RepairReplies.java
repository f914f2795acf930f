package dev.rondo.server.command.cluster;

import dev.rondo.cluster.repair.antientropy.RepairStatus;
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
      call.reply(stats(repair.status().get()));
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
  static Reply stats(RepairStatus status) {
    Map<String, Long> stats = new LinkedHashMap<>();
    stats.put("pressed", status.urgent() ? 1L : 0L);
    stats.put("under-way", status.inProgress() ? 1L : 0L);
    stats.put("slots-done", (long) status.slotsDone());
    stats.put("slots", (long) status.slots());
    stats.put("remaining-millis", status.remainingMillis());
    stats.put("passes", status.passes());
    stats.put("last-pass", status.lastPassMillis());
    stats.put("oldest-compared", status.oldestMillis());
    stats.put("incomplete-slots", (long) status.incomplete());
    stats.put("differences", status.differences());
    stats.put("mended", status.repaired());
    stats.put("failures", status.failures());
    stats.put("bytes", status.bytes());
    stats.put("purged", status.purged());
    return out -> {
      out.map(stats.size());
      stats.forEach((name, value) -> {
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
