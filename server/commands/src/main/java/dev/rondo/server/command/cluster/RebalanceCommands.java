package dev.rondo.server.command.cluster;

import static dev.rondo.server.command.table.CommandFlag.ADMIN;
import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.NOSCRIPT;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandGroup.RONDO;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.Background;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.HelpReply;
import dev.rondo.server.redis.syntax.Arguments;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * REBALANCE, a command of Rondo's own: previews the data that new node weights would move. Meant
 * for {@code rondo rebalance}.
 */
public final class RebalanceCommands {
  private final NodeId self;
  private final Supplier<@Nullable Ring> ring;
  private final LongSupplier diskBytes;
  private final Background background;

  /**
   * @param ring the ring now; null when there is none
   * @param diskBytes what this node's data takes on disk
   * @param background computes the hypothetical ring
   */
  public RebalanceCommands(
      NodeId self, Supplier<@Nullable Ring> ring, LongSupplier diskBytes, Background background) {
    this.self = self;
    this.ring = ring;
    this.diskBytes = diskBytes;
    this.background = background;
  }

  /** The rows for the command table. */
  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.container(
                "rebalance",
                RONDO,
                CommandSpec.named("rebalance|dryrun", -2, RONDO, this::dryRun)
                    .flags(ADMIN, NOSCRIPT)
                    .complexity("O(N) with N slots")
                    .summary("Previews what other node weights would move."),
                CommandSpec.named(
                        "rebalance|help",
                        2,
                        RONDO,
                        HelpReply.of(
                            "REBALANCE",
                            "DRYRUN [WEIGHT <node-id> <weight>] ...",
                            "    Return what these weights would move. Nothing is changed."))
                    .flags(LOADING, STALE)
                    .summary("Explains the subcommands."))
            .complexity("Depends on the subcommand")
            .summary("Previews how slots would be shared among nodes."));
  }

  private void dryRun(Invocation call) {
    Ring now = ring.get();
    if (now == null) {
      throw CommandException.refusal(
          "ERR this node is in no cluster, or the cluster has no ring yet");
    }
    Map<NodeId, Integer> weights = weights(call);
    background.answer(
        call,
        () -> {
          RebalancePreview preview = preview(now, weights);
          long bytes = diskBytes.getAsLong();
          return out -> show(preview, bytes, out);
        });
  }

  private RebalancePreview preview(Ring now, Map<NodeId, Integer> weights) {
    try {
      return RebalancePreview.of(self, now, weights);
    } catch (IllegalArgumentException e) {
      throw CommandException.refusal("ERR " + e.getMessage());
    }
  }

  private static Map<NodeId, Integer> weights(Invocation call) {
    Map<NodeId, Integer> weights = new LinkedHashMap<>();
    for (Arguments in = new Arguments(call.arguments(), 2); in.hasNext(); ) {
      Arguments.require(in.take("WEIGHT", 2));
      weights.put(nodeId(in.nextText()), Math.clamp(in.nextLong(), 0, Integer.MAX_VALUE));
    }
    return weights;
  }

  private static NodeId nodeId(String text) {
    return ClusterIds.parse(text)
        .orElseThrow(() -> CommandException.refusal("ERR not the id of a node: " + text));
  }

  /** Byte counts are estimated from the average size of this node's slots. */
  private void show(RebalancePreview preview, long bytesHere, ReplyWriter out) {
    int heldHere =
        preview.nodes().stream()
            .filter(share -> share.node().equals(self))
            .mapToInt(RebalancePreview.Share::heldBefore)
            .sum();
    long bytesOfSlot = heldHere == 0 ? 0 : bytesHere / heldHere;
    out.map(4);
    field("primary-slots", preview.primarySlots(), out);
    field("replica-slots", preview.replicaSlots(), out);
    field("bytes", bytesOfSlot * preview.replicaSlots(), out);
    out.bulk("nodes");
    out.array(preview.nodes().size());
    for (RebalancePreview.Share share : preview.nodes()) {
      out.map(10);
      out.bulk("id");
      out.bulk(ClusterIds.of(share.node()));
      field("weight", share.weightBefore(), out);
      field("new-weight", share.weightAfter(), out);
      field("primary-slots", share.primaryBefore(), out);
      field("new-primary-slots", share.primaryAfter(), out);
      field("held-slots", share.heldBefore(), out);
      field("new-held-slots", share.heldAfter(), out);
      field("gains", share.gained(), out);
      field("loses", share.lost(), out);
      field("bytes-to-get", bytesOfSlot * share.gained(), out);
    }
  }

  private static void field(String name, long value, ReplyWriter out) {
    out.bulk(name);
    out.integer(value);
  }
}
