package dev.rondo.server.admin.commands;

import static dev.rondo.server.command.table.CommandFlag.ADMIN;
import static dev.rondo.server.command.table.CommandFlag.FAST;
import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.NOSCRIPT;
import static dev.rondo.server.command.table.CommandFlag.NO_ASYNC_LOADING;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandGroup.SERVER;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.HelpReply;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;

/** TIME, and Redis's commands about replication and modules: ROLE, REPLICAOF, MODULE LIST. */
public final class ServerCommands {
  private static final int MAX_PORT = 65_535;
  private static final int NANOS_A_MICRO = 1000;

  private static final Handler MODULE_HELP =
      HelpReply.of("MODULE", "LIST", "    Show the modules that are loaded: there are none.");

  private final InstantSource clock;
  private final boolean inCluster;

  /**
   * @param inCluster whether this node is a member of a cluster
   */
  public ServerCommands(InstantSource clock, boolean inCluster) {
    this.clock = clock;
    this.inCluster = inCluster;
  }

  /** The rows for the command table. */
  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.named("time", 1, SERVER, this::time)
            .flags(LOADING, STALE, FAST)
            .tips("nondeterministic_output")
            .since("2.6.0")
            .summary("Returns the time: seconds since 1970, and microseconds."),
        CommandSpec.named("role", 1, SERVER, ServerCommands::role)
            .flags(NOSCRIPT, LOADING, STALE, FAST)
            .categories("admin", "dangerous")
            .since("2.8.12")
            .summary("Returns the node's replication role."),
        CommandSpec.named("failover", -1, SERVER, this::failover)
            .flags(ADMIN, NOSCRIPT, STALE)
            .since("6.2.0")
            .summary("Always refused: there are no Redis replicas to fail over to."),
        replicaOf("replicaof", "5.0.0"),
        replicaOf("slaveof", "1.0.0").deprecated("5.0.0", "`REPLICAOF`"),
        CommandSpec.container(
                "module",
                SERVER,
                CommandSpec.named("module|help", 2, SERVER, MODULE_HELP)
                    .flags(LOADING, STALE)
                    .since("5.0.0")
                    .summary("Explains the subcommands."),
                CommandSpec.named("module|list", 2, SERVER, ServerCommands::modules)
                    .flags(ADMIN, NOSCRIPT)
                    .tips("nondeterministic_output_order")
                    .since("4.0.0")
                    .summary("Shows the modules that are loaded."))
            .since("4.0.0")
            .complexity("Depends on the subcommand")
            .summary("Describes modules."));
  }

  private static CommandSpec replicaOf(String name, String since) {
    return CommandSpec.named(name, 3, SERVER, ServerCommands::replicaOf)
        .flags(ADMIN, NOSCRIPT, STALE, NO_ASYNC_LOADING)
        .since(since)
        .summary("Accepts only NO ONE: a node is always a master.");
  }

  private void time(Invocation call) {
    Instant now = clock.instant();
    call.reply(out -> {
      out.array(2);
      out.bulk(Long.toString(now.getEpochSecond()));
      out.bulk(Integer.toString(now.getNano() / NANOS_A_MICRO));
    });
  }

  private static void role(Invocation call) {
    call.reply(out -> {
      out.array(3);
      out.bulk("master");
      out.integer(0);
      out.emptyArray();
    });
  }

  /** Replies as Redis does in cluster mode, or otherwise as a master without replicas. */
  private void failover(Invocation call) {
    if (inCluster) {
      throw CommandException.refusal("ERR FAILOVER not allowed in cluster mode.");
    }
    boolean abort = false;
    for (Arguments in = new Arguments(call.arguments(), 1); in.hasNext(); ) {
      switch (in.nextWord()) {
        case "TO" -> in.next(2);
        case "TIMEOUT" -> in.nextLong();
        case "FORCE" -> {}
        case "ABORT" -> abort = true;
        default -> throw CommandException.syntaxError();
      }
    }
    throw CommandException.refusal(
        abort ? "ERR No failover in progress." : "ERR FAILOVER requires connected replicas.");
  }

  private static void replicaOf(Invocation call) {
    if (call.argumentIs(1, "NO") && call.argumentIs(2, "ONE")) {
      call.replyOk();
      return;
    }
    Numbers.parseWithin(0, MAX_PORT, call.argument(2), "ERR Invalid master port");
    throw CommandException.refusal("ERR this server does not replicate as Redis does");
  }

  private static void modules(Invocation call) {
    call.reply(out -> out.emptyArray());
  }
}
