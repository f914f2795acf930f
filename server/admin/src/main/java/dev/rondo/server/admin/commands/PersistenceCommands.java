package dev.rondo.server.admin.commands;

import static dev.rondo.server.command.table.CommandFlag.ADMIN;
import static dev.rondo.server.command.table.CommandFlag.FAST;
import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.NOSCRIPT;
import static dev.rondo.server.command.table.CommandFlag.NO_ASYNC_LOADING;
import static dev.rondo.server.command.table.CommandFlag.NO_MULTI;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandGroup.SERVER;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.redis.syntax.Arguments;
import java.util.List;

/**
 * SAVE, BGSAVE, LASTSAVE and BGREWRITEAOF. Every write is in the log on disk anyway; these commands
 * write a {@link Checkpoints checkpoint} that can be copied while the node runs. Unlike in Redis,
 * only the client that sent SAVE waits.
 */
public final class PersistenceCommands {
  private final Checkpoints checkpoints;

  public PersistenceCommands(Checkpoints checkpoints) {
    this.checkpoints = checkpoints;
  }

  /** The rows for the command table. */
  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.named("save", 1, SERVER, this::save)
            .flags(ADMIN, NOSCRIPT, NO_ASYNC_LOADING, NO_MULTI)
            .complexity("O(N) with N files of data")
            .summary("Writes a checkpoint and answers when it is complete."),
        CommandSpec.named("bgsave", -1, SERVER, this::saveInBackground)
            .flags(ADMIN, NOSCRIPT, NO_ASYNC_LOADING)
            .summary("Begins to write a checkpoint."),
        CommandSpec.named("bgrewriteaof", 1, SERVER, this::rewriteLog)
            .flags(ADMIN, NOSCRIPT, NO_ASYNC_LOADING)
            .summary("Starts to truncate the commit log, by flushing its data to table files."),
        CommandSpec.named("lastsave", 1, SERVER, this::lastSave)
            .flags(LOADING, STALE, FAST)
            .categories("admin", "dangerous")
            .tips("nondeterministic_output")
            .summary("Returns the Unix time of the last completed checkpoint."));
  }

  private void save(Invocation call) {
    boolean started =
        checkpoints.start(failure -> {
          if (failure == null) {
            call.replyOk();
          } else {
            call.fail(failure);
          }
        });
    if (!started) {
      throw inProgress();
    }
  }

  private void saveInBackground(Invocation call) {
    var _ = new Arguments(call.arguments(), 1).takeLast("SCHEDULE");
    if (!checkpoints.start(_ -> {})) {
      throw inProgress();
    }
    String answer = call.mayWait() ? "Background saving started" : "Background saving scheduled";
    call.reply(out -> out.simple(answer));
  }

  private void rewriteLog(Invocation call) {
    boolean waits = checkpoints.status().inProgress() || !call.mayWait();
    if (!checkpoints.startLogRewrite()) {
      throw CommandException.refusal(
          "ERR Background append only file rewriting already in progress");
    }
    String answer = "Background append only file rewriting " + (waits ? "scheduled" : "started");
    call.reply(out -> out.simple(answer));
  }

  private void lastSave(Invocation call) {
    long seconds = checkpoints.status().lastSavedMillis() / 1000;
    call.reply(out -> out.integer(seconds));
  }

  private static CommandException inProgress() {
    return CommandException.refusal("ERR Background save already in progress");
  }
}
