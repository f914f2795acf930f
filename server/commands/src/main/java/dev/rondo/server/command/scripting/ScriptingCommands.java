package dev.rondo.server.command.scripting;

import static dev.rondo.server.command.table.CommandFlag.ALLOW_BUSY;
import static dev.rondo.server.command.table.CommandFlag.EVERYWHERE;
import static dev.rondo.server.command.table.CommandFlag.LOADING;
import static dev.rondo.server.command.table.CommandFlag.MAY_REPLICATE;
import static dev.rondo.server.command.table.CommandFlag.NOSCRIPT;
import static dev.rondo.server.command.table.CommandFlag.NO_MANDATORY_KEYS;
import static dev.rondo.server.command.table.CommandFlag.READONLY;
import static dev.rondo.server.command.table.CommandFlag.SKIP_MONITOR;
import static dev.rondo.server.command.table.CommandFlag.STALE;
import static dev.rondo.server.command.table.CommandGroup.SCRIPTING;

import dev.rondo.server.command.AllNodes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Handler;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.scripting.functions.Libraries;
import dev.rondo.server.command.scripting.runtime.ScriptCache;
import dev.rondo.server.command.scripting.runtime.ScriptThreads;
import dev.rondo.server.command.scripting.runtime.ScriptTransactions;
import dev.rondo.server.command.table.CommandSpec;
import dev.rondo.server.command.table.HelpReply;
import dev.rondo.server.command.table.KeySpec;
import dev.rondo.server.metadata.Exchange;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Declares EVAL, EVALSHA, EVAL_RO, EVALSHA_RO, SCRIPT, FCALL, FCALL_RO and FUNCTION. */
public final class ScriptingCommands {
  private static final String WORST =
      "We cannot tell how the keys will be used so we assume the worst, ";
  private static final Handler HELP =
      HelpReply.of(
          "SCRIPT",
          "DEBUG (YES|SYNC|NO)",
          "    Set the debug mode for subsequent scripts executed.",
          "EXISTS <sha1> [<sha1> ...]",
          "    Return information about the existence of the scripts in the script cache.",
          "FLUSH [ASYNC|SYNC]",
          "    Flush the Lua scripts cache. Very dangerous on replicas.",
          "    When called without the optional mode argument, the behavior is determined by the",
          "    lazyfree-lazy-user-flush configuration directive. Valid modes are:",
          "    * ASYNC: Asynchronously flush the scripts cache.",
          "    * SYNC: Synchronously flush the scripts cache.",
          "KILL",
          "    Kill the currently executing Lua script.",
          "LOAD <script>",
          "    Load a script into the scripts cache without executing it.");

  private final ScriptThreads scriptThreads;
  private final ScriptTransactions transactions;
  private final ScriptCache cache;
  private final EvalCommand eval;
  private final FunctionCalls calls;
  private final FunctionCommands functions;

  /**
   * @param libraries the functions that FCALL calls
   * @param exchange shares the libraries with other nodes
   * @param inCluster whether this node is a member of a cluster
   * @param needsOneSlot whether a script must stay within one slot
   */
  public ScriptingCommands(
      ScriptThreads scriptThreads,
      ScriptTransactions transactions,
      ScriptCache cache,
      Libraries libraries,
      Exchange exchange,
      boolean inCluster,
      BooleanSupplier needsOneSlot) {
    this.scriptThreads = scriptThreads;
    this.transactions = transactions;
    this.cache = cache;
    ProgramRunner runner = new ProgramRunner(scriptThreads, transactions, inCluster, needsOneSlot);
    LibraryLoader loader = new LibraryLoader(scriptThreads::nanoTime);
    this.eval = new EvalCommand(scriptThreads, cache, runner);
    SeenLibraries seen = new SeenLibraries(scriptThreads, libraries, exchange);
    this.calls = new FunctionCalls(seen, loader, runner);
    this.functions =
        new FunctionCommands(scriptThreads, transactions, libraries, seen, exchange, loader);
  }

  /** The declarations of these commands. */
  public List<CommandSpec> rows() {
    return List.of(
        writing("eval", call -> eval.eval(call, false))
            .mayWriteWhen(eval::mayWrite)
            .afterForwarding(eval::ranElsewhere)
            .keys(keys("RW", "access", "update").withNotes(WORST + "RW and UPDATE"))
            .since("2.6.0")
            .summary("Runs a script."),
        writing("evalsha", call -> eval.evalSha(call, false))
            .mayWriteWhen(eval::knownMayWrite)
            .keys(keys("RW", "access", "update"))
            .forwardedAs(eval::forwarded)
            .afterForwarding(eval::knownRanElsewhere)
            .since("2.6.0")
            .summary("Runs a script that the server knows, by its SHA-1."),
        reading("eval_ro", call -> eval.eval(call, true))
            .afterForwarding(eval::ranElsewhere)
            .keys(keys("RO", "access").withNotes(WORST + "RO and ACCESS"))
            .summary("Runs a script that only reads."),
        reading("evalsha_ro", call -> eval.evalSha(call, true))
            .forwardedAs(eval::forwarded)
            .afterForwarding(eval::knownRanElsewhere)
            .keys(keys("RO", "access"))
            .summary("Runs a script that only reads and that the server knows, by its SHA-1."),
        script(),
        writing("fcall", call -> calls.call(call, false))
            .mayWriteWhen(calls::mayWrite)
            .keys(keys("RW", "access", "update").withNotes(WORST + "RW and UPDATE"))
            .since("7.0.0")
            .summary("Calls a function."),
        reading("fcall_ro", call -> calls.call(call, true))
            .keys(keys("RO", "access").withNotes(WORST + "RO and ACCESS"))
            .summary("Calls a function that only reads."),
        new FunctionRows(functions, transactions).function());
  }

  private CommandSpec writing(String name, Handler handler) {
    return CommandSpec.named(name, -3, SCRIPTING, shown(handler))
        .flags(NOSCRIPT, STALE, SKIP_MONITOR, MAY_REPLICATE, NO_MANDATORY_KEYS)
        .transactionsRunBy(transactions)
        .complexity("Depends on the script");
  }

  private CommandSpec reading(String name, Handler handler) {
    return CommandSpec.named(name, -3, SCRIPTING, shown(handler))
        .flags(READONLY, NOSCRIPT, STALE, SKIP_MONITOR, NO_MANDATORY_KEYS)
        .transactionsRunBy(transactions)
        .since("7.0.0")
        .complexity("Depends on the script");
  }

  /** MONITOR shows a script before its commands, so it cannot wait until the script has run. */
  private static Handler shown(Handler handler) {
    return call -> {
      call.context().reports().show(call);
      handler.handle(call);
    };
  }

  private static KeySpec keys(String... flags) {
    return new KeySpec(Set.of(flags), new KeySpec.Index(2), new KeySpec.KeyCount(0, 1, 1), null);
  }

  private CommandSpec script() {
    return CommandSpec.container(
            "script",
            SCRIPTING,
            row("debug", 3, ScriptingCommands::debug)
                .flags(NOSCRIPT)
                .since("3.2.0")
                .summary("Refuses to debug: there is no debugger."),
            row("exists", -3, this::exists)
                .flags(NOSCRIPT)
                .tips("request_policy:all_shards", "response_policy:agg_logical_and")
                .complexity("O(N) with N scripts")
                .since("2.6.0")
                .summary("Returns which of the given scripts are cached."),
            row("flush", -2, this::flush)
                .flags(NOSCRIPT, EVERYWHERE)
                .idempotent()
                .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                .complexity("O(N) with N known scripts")
                .since("2.6.0")
                .summary("Empties the script cache."),
            row("help", 2, HELP)
                .flags(LOADING, STALE)
                .since("5.0.0")
                .summary("Explains the subcommands."),
            row("kill", 2, new KillCommand(scriptThreads, false))
                .flags(NOSCRIPT, ALLOW_BUSY, EVERYWHERE)
                .tips("request_policy:all_shards", "response_policy:one_succeeded")
                .since("2.6.0")
                .summary("Kills scripts that take too long."),
            row("load", 3, eval::load)
                .flags(NOSCRIPT, STALE, EVERYWHERE)
                .transactionsRunBy(transactions)
                .idempotent()
                .tips("request_policy:all_nodes", "response_policy:all_succeeded")
                .complexity("O(N) with N bytes of script")
                .since("2.6.0")
                .summary("Loads a script into the cache."))
        .since("2.6.0")
        .complexity("Depends on the subcommand")
        .summary("Manages the script cache.");
  }

  private static CommandSpec row(String name, int arity, Handler handler) {
    return CommandSpec.named("script|" + name, arity, SCRIPTING, handler);
  }

  /**
   * A debugging user expects the script's changes to be discarded, and redis-cli ignores this
   * error. So all further scripts of the client are refused.
   */
  private static void debug(Invocation call) {
    if (call.argumentIs(2, "no")) {
      call.session().wantsDebugger(false);
      call.replyOk();
      return;
    }
    if (!call.argumentIs(2, "yes") && !call.argumentIs(2, "sync")) {
      throw CommandException.refusal("ERR Use SCRIPT DEBUG YES/SYNC/NO");
    }
    call.session().wantsDebugger(true);
    throw CommandException.refusal("ERR SCRIPT DEBUG is not supported: there is no debugger");
  }

  private void exists(Invocation call) {
    call.reply(out -> {
      out.array(call.argumentCount() - 2);
      for (int i = 2; i < call.argumentCount(); i++) {
        out.integer(cache.find(call.text(i)) == null ? 0 : 1);
      }
    });
  }

  private void flush(Invocation call) {
    if (!ScriptCache.isValidFlush(call.arguments())) {
      throw CommandException.refusal("ERR SCRIPT FLUSH only support SYNC|ASYNC option");
    }
    cache.clear();
    AllNodes.ask(call, _ -> call.replyOk());
  }
}
