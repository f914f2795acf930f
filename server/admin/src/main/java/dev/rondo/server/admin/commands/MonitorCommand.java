package dev.rondo.server.admin.commands;

import static dev.rondo.server.command.table.CommandFlag.ADMIN;
import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.NOSCRIPT;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandGroup.SERVER;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.session.Monitors;
import java.util.List;

/** MONITOR. */
public final class MonitorCommand {
  private final Monitors monitors;

  public MonitorCommand(Monitors monitors) {
    this.monitors = monitors;
  }

  /** The rows for the command table. */
  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.named("monitor", 1, SERVER, this::monitor)
            .flags(ADMIN, NOSCRIPT, LOADING, STALE)
            .summary("Shows this client all commands from now on."));
  }

  private void monitor(Invocation call) {
    if (!call.mayWait()) {
      throw CommandException.refusal("ERR MONITOR isn't allowed for DENY BLOCKING client");
    }
    call.replyOk();
    call.session().monitor(true);
    monitors.add(call.session());
  }
}
