package dev.rondo.server.admin.commands;

import static dev.rondo.server.command.table.CommandFlag.EVERYWHERE;
import static dev.rondo.server.command.table.CommandFlag.FAST;
import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.NOSCRIPT;
import static dev.rondo.server.command.table.CommandFlag.NO_MULTI;
import static dev.rondo.server.command.table.CommandFlag.SKIP_MONITOR;
import static dev.rondo.server.command.table.CommandFlag.SKIP_SLOWLOG;
import static dev.rondo.server.command.table.CommandFlag.STALE;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.Command;
import dev.rondo.server.command.table.CommandGroup;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.config.consistency.ConsistencyChoice;
import java.util.List;

/** Declares THISNODE, which restricts an administrative command to the node that receives it. */
public final class ThisNodeCommand {
  /** The declaration of this command. */
  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.named("thisnode", -2, CommandGroup.RONDO, ThisNodeCommand::run)
            .flags(NOSCRIPT, NO_MULTI, SKIP_MONITOR, SKIP_SLOWLOG, LOADING, STALE, FAST)
            .categories("connection")
            .wraps(_ -> 1)
            .complexity("That of the command")
            .summary("Runs an administrative command on this node only: THISNODE <command ...>."));
  }

  private static void run(Invocation call) {
    Command command = call.wrapped();
    if (command.isKnown() && command.hasArity() && !command.is(EVERYWHERE)) {
      throw CommandException.refusal(
          "ERR THISNODE is only for administrative commands that concern all nodes, such as CLIENT LIST and CONFIG SET");
    }
    call.dispatchAs(command.forThisNode(), ConsistencyChoice.NONE);
  }
}
