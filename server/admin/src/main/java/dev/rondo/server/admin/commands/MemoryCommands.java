package dev.rondo.server.admin.commands;

import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.READONLY;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandGroup.SERVER;

import dev.rondo.server.admin.metrics.NodeStats;
import dev.rondo.server.command.Background;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.HelpReply;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.server.redis.syntax.Arguments;
import java.util.List;
import java.util.function.Supplier;

/** Declares MEMORY. */
public final class MemoryCommands {
  private static final int SAMPLES_AT = 3;

  private static final Handler HELP =
      HelpReply.of(
          "MEMORY",
          "DOCTOR",
          "    Report memory problems.",
          "MALLOC-STATS",
          "    Show which part of the program holds how much memory.",
          "PURGE",
          "    Collect garbage and release free memory.",
          "STATS",
          "    Show memory statistics.",
          "USAGE <key> [SAMPLES <count>]",
          "    Show about how many bytes a key and its value take in memory. All elements are",
          "    counted, whatever the count.");

  private final Supplier<NodeStats> nodeStats;
  private final Runnable releaseMemory;
  private final Background background;

  /**
   * @param nodeStats the node's current statistics; called on event loops
   * @param releaseMemory what MEMORY PURGE does
   * @param background runs {@code releaseMemory}
   */
  public MemoryCommands(
      Supplier<NodeStats> nodeStats, Runnable releaseMemory, Background background) {
    this.nodeStats = nodeStats;
    this.releaseMemory = releaseMemory;
    this.background = background;
  }

  /** The rows for the command table. */
  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.container(
                "memory",
                SERVER,
                showing("doctor", this::doctor).summary("Reports memory problems."),
                CommandSpec.named("memory|help", 2, SERVER, HELP)
                    .flags(LOADING, STALE)
                    .since("4.0.0")
                    .summary("Explains the subcommands."),
                showing("malloc-stats", this::parts)
                    .summary("Shows which part of the program holds how much memory."),
                CommandSpec.named("memory|purge", 2, SERVER, this::purge)
                    .tips("request_policy:all_shards", "response_policy:all_succeeded")
                    .since("4.0.0")
                    .complexity("O(N) with N objects in memory")
                    .summary("Collects garbage and releases free memory."),
                showing("stats", this::stats).summary("Returns memory statistics."),
                CommandSpec.named("memory|usage", -3, SERVER, MemoryCommands::usage)
                    .flags(READONLY)
                    .keys(KeySpec.at(2, "RO"))
                    .since("4.0.0")
                    .summary("Estimates the memory usage of a key, in bytes."))
            .since("4.0.0")
            .complexity("Depends on the subcommand")
            .summary("Describes the node's memory."));
  }

  private static CommandSpec showing(String name, Handler handler) {
    return CommandSpec.named("memory|" + name, 2, SERVER, handler)
        .tips("nondeterministic_output", "request_policy:all_shards", "response_policy:special")
        .since("4.0.0");
  }

  private void doctor(Invocation call) {
    String text = MemoryReport.doctor(nodeStats.get());
    call.reply(out -> out.verbatim("txt", text));
  }

  private void parts(Invocation call) {
    String text = MemoryReport.parts(nodeStats.get());
    call.reply(out -> out.verbatim("txt", text));
  }

  private void purge(Invocation call) {
    background.answerOk(call, releaseMemory);
  }

  private void stats(Invocation call) {
    MemoryStats stats = MemoryStats.of(nodeStats.get());
    call.reply(stats::writeTo);
  }

  private static void usage(Invocation call) {
    checkSamples(call);
    byte[] key = call.argument(2);
    call.estimate(
        call.key(2),
        (entry, out) -> {
          if (entry == null) {
            out.nil();
          } else {
            out.integer(key.length + entry.loadedBytes());
          }
        });
  }

  private static void checkSamples(Invocation call) {
    for (Arguments in = new Arguments(call.arguments(), SAMPLES_AT); in.hasNext(); ) {
      Arguments.require(in.take("SAMPLES") && in.nextLong() >= 0);
    }
  }
}
