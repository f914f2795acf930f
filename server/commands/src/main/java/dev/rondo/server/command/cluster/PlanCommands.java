package dev.rondo.server.command.cluster;

import static dev.rondo.server.command.table.CommandFlag.ADMIN;
import static dev.rondo.server.command.table.CommandFlag.NO_ASYNC_LOADING;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandGroup.RONDO;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.placement.movement.MoveProgress;
import dev.rondo.cluster.placement.ringchange.PlanRefusedException;
import dev.rondo.cluster.ring.Plan;
import dev.rondo.cluster.ring.SlotRun;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.server.command.Background;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.replies.Aggregates;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.redis.syntax.Numbers;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The subcommands of CLUSTER that change the ring, Rondo's own: ADMIT, LEAVE, MERGE, REPLACE,
 * FORCE, WEIGH, CANCEL and PLAN; and SERVE-ALONE. A change continues after the answer.
 */
final class PlanCommands {
  private final Supplier<RingChanges> changes;
  private final Background background;
  private final UnaryOperator<Handler> inCluster;

  /**
   * @param background computes rings, which can take most of a second with many nodes
   * @param inCluster makes a handler refuse on a node that is not a member of a cluster
   */
  PlanCommands(
      Supplier<RingChanges> changes, Background background, UnaryOperator<Handler> inCluster) {
    this.changes = changes;
    this.background = background;
    this.inCluster = inCluster;
  }

  CommandSpec[] rows() {
    return new CommandSpec[] {
      changing(
          "admit",
          2,
          _ -> changes.get().admitSpares(),
          "Lets the spare nodes of release 0.4.0 join."),
      changing("cancel", 2, _ -> changes.get().cancel(), "Cancels a change of the ring."),
      changing(
          "leave", 3, call -> changes.get().leave(node(call, 2)), "Takes a node out of the ring."),
      changing(
          "merge",
          3,
          call -> changes.get().merge(node(call, 2)),
          "Moves this cluster into another one."),
      changing(
          "replace",
          4,
          call -> {
            changes.get().requireNoDoubts(node(call, 2));
            changes.get().replace(node(call, 2), node(call, 3));
          },
          "Replaces a lost node with a new one."),
      changing(
          "serve-alone",
          2,
          _ -> changes.get().serveAlone(),
          "Lets a restarted region serve without waiting for the others."),
      changing(
          "force", -4, this::force, "Forgets or replaces a lost node that transactions wait for."),
      changing(
          "weigh",
          4,
          call -> changes.get().reweigh(node(call, 2), weight(call)),
          "Gives a node another weight."),
      row("plan", 2, this::plan, "Shows the ring change that is in progress.")
          .flags(STALE)
          .tips("nondeterministic_output")
    };
  }

  /** CLUSTER FORCE FORGET lost, or CLUSTER FORCE REPLACE lost new. */
  private void force(Invocation call) {
    int words = call.arguments().length;
    if (words == 4 && call.text(2).equalsIgnoreCase("forget")) {
      forget(changes.get(), node(call, 3), call.text(3));
    } else if (words == 5 && call.text(2).equalsIgnoreCase("replace")) {
      changes.get().replace(node(call, 3), node(call, 4));
    } else {
      throw CommandException.refusal("ERR syntax error");
    }
  }

  /**
   * @param text the node's id as the client has spelled it
   */
  static void forget(RingChanges changes, NodeId node, String text) {
    switch (changes.forget(node)) {
      case DONE -> {}
      case UNKNOWN -> throw CommandException.refusal("ERR Unknown node " + text);
      case SELF -> throw CommandException.refusal("ERR I tried hard but I can't forget myself...");
      case LIVE ->
          throw CommandException.refusal(
              "ERR node " + text + " answers: only a node that is gone can be forgotten");
    }
  }

  interface Step {
    void run(Invocation call);
  }

  private CommandSpec changing(String name, int arity, Step step, String summary) {
    return row(name, arity, call -> background.answerOk(call, () -> take(step, call)), summary)
        .flags(ADMIN, STALE, NO_ASYNC_LOADING);
  }

  /** Runs a step, and turns a refused plan into an error reply. */
  static void take(Step step, Invocation call) {
    try {
      step.run(call);
    } catch (PlanRefusedException refused) {
      throw CommandException.refusal("ERR " + refused.getMessage());
    }
  }

  private CommandSpec row(String name, int arity, Handler handler, String summary) {
    return CommandSpec.named("cluster|" + name, arity, RONDO, inCluster.apply(handler))
        .complexity("O(N) with N slots")
        .summary(summary);
  }

  private static NodeId node(Invocation call, int position) {
    String text = call.text(position);
    return ClusterIds.parse(text)
        .orElseThrow(() -> CommandException.refusal("ERR Unknown node " + text));
  }

  private static int weight(Invocation call) {

    long weight = Numbers.parseLong(call.argument(3));
    return Math.clamp(weight, Integer.MIN_VALUE, Integer.MAX_VALUE);
  }

  private void plan(Invocation call) {
    Topology topology = changes.get().topology();
    MoveProgress progress = changes.get().progress();
    Map<String, Object> fields = new LinkedHashMap<>();
    Plan plan = topology == null ? null : topology.plan();
    fields.put("epoch", topology == null ? 0L : topology.epoch());
    fields.put("kind", plan == null ? "none" : word(plan.kind()));
    fields.put("phase", plan == null ? "" : word(plan.phase()));
    fields.put("nodes", topology == null ? 0L : (long) topology.origin().nodes().size());
    fields.put("target-nodes", topology == null ? 0L : (long) topology.target().nodes().size());
    fields.put("waits-for", plan == null || topology == null ? "" : waitsFor(topology));
    fields.put("slots-taken", (long) progress.slotsDone());
    fields.put("slots-to-take", slotsToTake(topology, progress));
    fields.put("bytes-taken", progress.bytesTaken());
    fields.put("rows-taken", progress.rowsTaken());
    fields.put("millis", progress.millis());
    fields.put("cluster", topology == null ? "" : topology.identity().founder().toString());
    call.reply(out -> Aggregates.fields(fields, out));
  }

  /**
   * The slots that this node must fetch; known in advance, so that progress has a total from the
   * start.
   */
  private long slotsToTake(@Nullable Topology topology, MoveProgress progress) {
    if (progress.slotsInAll() > 0 || topology == null || topology.plan() == null) {
      return progress.slotsInAll();
    }
    return topology.isSwitching()
        ? 0
        : topology.toBeGained(changes.get().self()).stream().mapToLong(SlotRun::slots).sum();
  }

  private String waitsFor(Topology topology) {
    return String.join(
        ",",
        topology.participants().stream()
            .filter(node -> !changes.get().isServing(node))
            .map(ClusterIds::of)
            .toList());
  }

  private static String word(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT);
  }
}
