package dev.rondo.server.admin.commands;

import static dev.rondo.server.command.table.CommandFlag.ADMIN;
import static dev.rondo.server.command.table.CommandFlag.DENYOOM;
import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.NOSCRIPT;
import static dev.rondo.server.command.table.CommandFlag.NO_MULTI;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandFlag.WRITE;
import static dev.rondo.server.command.table.CommandGroup.RONDO;

import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.undo.FlushUndo;
import dev.rondo.cluster.data.undo.RetainedFlush;
import dev.rondo.cluster.data.undo.UndoRefusedException;
import dev.rondo.cluster.data.undo.UndoScope;
import dev.rondo.server.admin.doctor.FlushReport;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.HelpReply;
import dev.rondo.server.json.Json;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanChunk;
import java.util.List;

/** UNDOFLUSH, a command of Rondo's own, for {@code rondo undo-flush}: {@code cluster/UNDO.md}. */
public final class UndoCommands {
  private static final Handler HELP =
      HelpReply.of(
          "UNDOFLUSH",
          "DONE <flush>",
          "    Record that a flush was undone.",
          "LIST",
          "    Return as JSON the flushes that can be undone, the latest first.",
          "STEP <flush> <until> <databases> <cursor> <last-slot> [FORCE]",
          "    Restore the next chunk of keys, and return as JSON the next cursor and the counts.");

  /** What is known of flushes besides their rows. */
  public interface History {
    FlushReport report(RetainedFlush flush);

    /** Records that an undo has finished. */
    void undone(long flushTime, String user);
  }

  private final FlushUndo undo;
  private final History history;

  public UndoCommands(FlushUndo undo, History history) {
    this.undo = undo;
    this.history = history;
  }

  /** The rows for the command table. */
  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.container(
                "undoflush",
                RONDO,
                CommandSpec.named("undoflush|done", 3, RONDO, this::done)
                    .flags(ADMIN, NOSCRIPT, NO_MULTI)
                    .summary("Records that a flush was undone."),
                CommandSpec.named("undoflush|help", 2, RONDO, HELP)
                    .flags(LOADING, STALE)
                    .summary("Explains the subcommands."),
                CommandSpec.named("undoflush|list", 2, RONDO, this::list)
                    .flags(ADMIN, NOSCRIPT, NO_MULTI)
                    .complexity("O(N) with N nodes")
                    .tips("nondeterministic_output")
                    .summary("Returns as JSON the flushes that can be undone."),
                CommandSpec.named("undoflush|step", -7, RONDO, this::step)
                    .flags(WRITE, DENYOOM, ADMIN, NOSCRIPT, NO_MULTI)
                    .complexity("O(N) with N bytes in a chunk of keys")
                    .summary("Restores the next chunk of the keys that a flush has removed."))
            .complexity("Depends on the subcommand")
            .summary("Undoes FLUSHALL and FLUSHDB."));
  }

  private void list(Invocation call) {
    undo.list(
        Completions.map(
            answering(call),
            all -> new FlushReport.All(all.stream().map(history::report).toList())));
  }

  private void step(Invocation call) {
    Arguments in = new Arguments(call.arguments(), 2);
    long since = in.nextLong();
    long until = in.nextLong();
    long databases = in.nextLong();
    long cursor = in.nextLong();
    int lastSlot = Numbers.within(0, Slots.COUNT - 1, in.nextLong(), "ERR Invalid slot");
    UndoScope scope = new UndoScope(since, until, databases, in.takeLast("FORCE"));
    if (cursor < 0 || cursor >= ScanChunk.cursorAt(lastSlot + 1, 0)) {
      throw CommandException.refusal("ERR invalid cursor");
    }
    undo.step(scope, cursor, lastSlot, answering(call));
  }

  private void done(Invocation call) {
    history.undone(Numbers.parseLong(call.argument(2)), call.session().access().account().name());
    call.replyOk();
  }

  private static <T extends Record> Completion<T> answering(Invocation call) {
    return Completions.of(
        value -> call.reply(out -> out.bulk(Json.of(value))),
        cause ->
            call.fail(
                cause instanceof UndoRefusedException
                    ? CommandException.refusal("ERR " + cause.getMessage())
                    : cause));
  }
}
