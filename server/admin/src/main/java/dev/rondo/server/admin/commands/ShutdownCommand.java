package dev.rondo.server.admin.commands;

import static dev.rondo.server.command.table.CommandFlag.ADMIN;
import static dev.rondo.server.command.table.CommandFlag.ALLOW_BUSY;
import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.NOSCRIPT;
import static dev.rondo.server.command.table.CommandFlag.NO_MULTI;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandGroup.SERVER;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.redis.syntax.Arguments;
import java.util.List;
import java.util.Set;

/**
 * SHUTDOWN. A node never waits for replicas and never loses an acknowledged write, so NOW, FORCE,
 * SAVE and NOSAVE change nothing, and there is never a shutdown to ABORT.
 */
public final class ShutdownCommand {
  private final Runnable shutdown;

  /**
   * @param shutdown begins to stop the node and returns at once; called on an event loop
   */
  public ShutdownCommand(Runnable shutdown) {
    this.shutdown = shutdown;
  }

  /** The rows for the command table. */
  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.named("shutdown", -1, SERVER, this::shutdown)
            .flags(ADMIN, NOSCRIPT, LOADING, STALE, NO_MULTI, ALLOW_BUSY)
            .complexity("O(N) with N writes that are not on disk yet")
            .summary("Stops the node when everything is on disk."));
  }

  private void shutdown(Invocation call) {
    if (asksForAbort(call)) {
      throw CommandException.refusal("ERR No shutdown in progress.");
    }
    call.context().reports().audit(call);
    // as in Redis, success closes the connection
    call.session().closing(true);
    shutdown.run();
  }

  private static boolean asksForAbort(Invocation call) {
    Arguments in = new Arguments(call.arguments(), 1);
    Set<String> flags = in.takeFlags("ABORT", "SAVE", "NOSAVE", "NOW", "FORCE");
    Arguments.require(!in.hasNext() && !flags.containsAll(Set.of("SAVE", "NOSAVE")));
    Arguments.require(!flags.contains("ABORT") || flags.size() == 1);
    return flags.contains("ABORT");
  }
}
