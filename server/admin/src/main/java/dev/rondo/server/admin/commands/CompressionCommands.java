package dev.rondo.server.admin.commands;

import static dev.rondo.server.command.table.CommandFlag.ADMIN;
import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.NOSCRIPT;
import static dev.rondo.server.command.table.CommandFlag.NO_MULTI;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandGroup.RONDO;

import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.HelpReply;
import dev.rondo.storage.store.Compression;
import java.util.List;

/** COMPRESSION, a command of Rondo's own. */
public final class CompressionCommands {
  private static final Handler HELP =
      HelpReply.of(
          "COMPRESSION",
          "REWRITE",
          "    Store this node's values anew in the background, and delete its present dictionaries.");

  private final Compression compression;

  public CompressionCommands(Compression compression) {
    this.compression = compression;
  }

  /** The rows for the command table. */
  public List<CommandSpec> rows() {
    return List.of(
        CommandSpec.container(
                "compression",
                RONDO,
                CommandSpec.named("compression|help", 2, RONDO, HELP)
                    .flags(LOADING, STALE)
                    .summary("Explains the subcommands."),
                CommandSpec.named("compression|rewrite", 2, RONDO, this::rewrite)
                    .flags(ADMIN, NOSCRIPT, NO_MULTI)
                    .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                    .summary(
                        "Stores the node's values anew, and deletes its present dictionaries."))
            .summary("Manages the compression of stored values."));
  }

  private void rewrite(Invocation call) {
    compression.rewrite();
    call.replyOk();
  }
}
