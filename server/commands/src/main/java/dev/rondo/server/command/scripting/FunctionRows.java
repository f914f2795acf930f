package dev.rondo.server.command.scripting;

import static dev.rondo.server.command.table.CommandFlag.ALLOW_BUSY;
import static dev.rondo.server.command.table.CommandFlag.DENYOOM;
import static dev.rondo.server.command.table.CommandFlag.EVERYWHERE;
import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.NOSCRIPT;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandFlag.WRITE;
import static dev.rondo.server.command.table.CommandGroup.SCRIPTING;

import dev.rondo.server.command.Handler;
import dev.rondo.server.command.dispatch.TransactionRunner;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.HelpReply;

/** Declares FUNCTION. */
final class FunctionRows {
  private static final Handler HELP =
      HelpReply.of(
          "FUNCTION",
          "LOAD [REPLACE] <FUNCTION CODE>",
          "    Create a new library with the given library name and code.",
          "DELETE <LIBRARY NAME>",
          "    Delete the given library.",
          "LIST [LIBRARYNAME PATTERN] [WITHCODE]",
          "    Return general information on all the libraries:",
          "    * Library name",
          "    * The engine used to run the Library",
          "    * Library description",
          "    * Functions list",
          "    * Library code (if WITHCODE is given)",
          "    It also possible to get only function that matches a pattern using LIBRARYNAME"
              + " argument.",
          "STATS",
          "    Return information about the current function running:",
          "    * Function name",
          "    * Command used to run the function",
          "    * Duration in MS that the function is running",
          "    If no function is running, return nil",
          "    In addition, returns a list of available engines.",
          "KILL",
          "    Kill the current running function.",
          "FLUSH [ASYNC|SYNC]",
          "    Delete all the libraries.",
          "    When called without the optional mode argument, the behavior is determined by the",
          "    lazyfree-lazy-user-flush configuration directive. Valid modes are:",
          "    * ASYNC: Asynchronously flush the libraries.",
          "    * SYNC: Synchronously flush the libraries.",
          "DUMP",
          "    Return a serialized payload representing the current libraries, can be restored using"
              + " FUNCTION RESTORE command",
          "RESTORE <PAYLOAD> [FLUSH|APPEND|REPLACE]",
          "    Restore the libraries represented by the given payload, it is possible to give a"
              + " restore policy to",
          "    control how to handle existing libraries (default APPEND):",
          "    * FLUSH: delete all existing libraries.",
          "    * APPEND: appends the restored libraries to the existing libraries. On collision,"
              + " abort.",
          "    * REPLACE: appends the restored libraries to the existing libraries, On collision,"
              + " replace the old",
          "      libraries with the new libraries (notice that even on this option there is a chance"
              + " of failure",
          "      in case of functions name collision with another library).");

  private final FunctionCommands functions;
  private final TransactionRunner transactions;

  FunctionRows(FunctionCommands functions, TransactionRunner transactions) {
    this.functions = functions;
    this.transactions = transactions;
  }

  CommandSpec function() {
    return CommandSpec.container(
            "function",
            SCRIPTING,
            writing("load", -3, functions::load)
                .flags(DENYOOM)
                .complexity("O(N) with N bytes of code")
                .summary("Adds a library of functions."),
            writing("delete", 3, functions::delete).summary("Deletes a library of functions."),
            writing("flush", -2, functions::flush)
                .complexity("O(N) with N libraries")
                .summary("Deletes all libraries of functions."),
            row("list", -2, functions::list)
                .flags(NOSCRIPT)
                .tips("nondeterministic_output_order")
                .complexity("O(N) with N functions")
                .summary("Lists the libraries and their functions."),
            row("dump", 2, functions::dump)
                .flags(NOSCRIPT)
                .complexity("O(N) with N libraries")
                .summary("Serializes all libraries for FUNCTION RESTORE."),
            writing("restore", -3, functions::restore)
                .flags(DENYOOM)
                .complexity("O(N) with N libraries in the payload")
                .summary("Adds the libraries that FUNCTION DUMP gave."),
            row("kill", 2, functions::kill)
                .flags(NOSCRIPT, ALLOW_BUSY, EVERYWHERE)
                .tips("request_policy:all_shards", "response_policy:one_succeeded")
                .summary("Kills functions that take too long."),
            row("stats", 2, functions::stats)
                .flags(NOSCRIPT, ALLOW_BUSY)
                .tips(
                    "nondeterministic_output",
                    "request_policy:all_shards",
                    "response_policy:special")
                .summary("Returns the running function, and the number of functions."),
            row("help", 2, HELP).flags(LOADING, STALE).summary("Explains the subcommands."))
        .since("7.0.0")
        .complexity("Depends on the subcommand")
        .summary("Manages the libraries of functions.");
  }

  private CommandSpec writing(String name, int arity, Handler handler) {
    return row(name, arity, handler)
        .flags(WRITE, NOSCRIPT)
        .tips("request_policy:all_shards", "response_policy:all_succeeded")
        .transactionsRunBy(transactions);
  }

  private static CommandSpec row(String name, int arity, Handler handler) {
    return CommandSpec.named("function|" + name, arity, SCRIPTING, handler).since("7.0.0");
  }
}
