package dev.rondo.server.command.scripting;

import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.server.command.AllNodes;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.scripting.runtime.Execution;
import dev.rondo.server.command.scripting.runtime.Script;
import dev.rondo.server.command.scripting.runtime.ScriptCache;
import dev.rondo.server.command.scripting.runtime.ScriptThread;
import dev.rondo.server.command.scripting.runtime.ScriptThreads;
import dev.rondo.server.redis.lua.LuaOutcome;
import dev.rondo.server.redis.lua.LuaState;
import dev.rondo.server.redis.lua.ScriptHost;
import dev.rondo.server.session.Session;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** EVAL, EVALSHA, EVAL_RO and EVALSHA_RO. */
final class EvalCommand {
  private static final int SCRIPT = 1;
  private static final int SHA_LENGTH = 40;
  private static final String NOT_COMPILED = "ERR Error compiling script (new function): ";
  private static final String NOT_A_NUMBER = "ERR value is not an integer or out of range";

  private final ScriptThreads scriptThreads;
  private final ScriptCache cache;
  private final ProgramRunner runner;

  EvalCommand(ScriptThreads scriptThreads, ScriptCache cache, ProgramRunner runner) {
    this.scriptThreads = scriptThreads;
    this.cache = cache;
    this.runner = runner;
  }

  /** Adapts a script to {@link Program}. */
  private record ScriptProgram(Script script, ScriptCache cache) implements Program {
    @Override
    public String name() {
      return script.sha();
    }

    @Override
    public boolean isFunction() {
      return false;
    }

    @Override
    public boolean declaresFlags() {
      return script.declaresFlags();
    }

    @Override
    public Set<Script.Flag> flags() {
      return script.flags();
    }

    @Override
    public int sourceBytes() {
      return script.body().length;
    }

    @Override
    public void prepare(LuaState lua, Execution execution) {
      compile(lua, script);
      cache.evaluated(script);
    }

    @Override
    public LuaOutcome run(
        LuaState lua, List<byte[]> keys, List<byte[]> arguments, ScriptHost host) {
      return lua.run(script.sha(), keys, arguments, host);
    }
  }

  /** Runs the script given as source code. */
  void eval(Invocation call, boolean readOnly) {
    int keys = ProgramRunner.keyCount(call, NOT_A_NUMBER);
    run(call, cache.of(call.argument(SCRIPT)), keys, readOnly);
  }

  /** Runs the cached script with the given SHA-1. */
  void evalSha(Invocation call, boolean readOnly) {
    if (call.argument(SCRIPT).length != SHA_LENGTH) {
      throw unknownScript();
    }
    int keys = ProgramRunner.keyCount(call, NOT_A_NUMBER);
    Script script = cache.find(call.text(SCRIPT));
    if (script == null) {
      throw unknownScript();
    }
    run(call, script, keys, readOnly);
  }

  private static CommandException unknownScript() {
    return CommandException.refusal("NOSCRIPT No matching script. Please use EVAL.");
  }

  private void run(Invocation call, Script script, int keys, boolean readOnly) {
    runner.run(call, new ScriptProgram(script, cache), keys, readOnly);
  }

  private static void compile(LuaState lua, Script script) {
    String mistake = lua.compile(script.sha(), script.code());
    if (mistake != null) {
      throw CommandException.refusal(NOT_COMPILED + mistake);
    }
  }

  /** Whether a call of EVAL may change data, according to its script's flags. */
  boolean mayWrite(byte[][] arguments) {
    try {
      return !cache.of(arguments[SCRIPT]).is(Script.Flag.NO_WRITES);
    } catch (CommandException _) {
      return true;
    }
  }

  /** As {@link #mayWrite}, for EVALSHA. */
  boolean knownMayWrite(byte[][] arguments) {
    Script script = cache.find(Bytes.text(arguments[SCRIPT]));
    return script == null || !script.is(Script.Flag.NO_WRITES);
  }

  /** Rewrites a forwarded EVALSHA as EVAL, if this node has the script. */
  byte[][] forwarded(byte[][] arguments) {
    Script script = cache.find(Bytes.text(arguments[SCRIPT]));
    if (script == null) {
      return arguments;
    }
    byte[][] eval = arguments.clone();
    eval[0] =
        Bytes.of(Bytes.text(arguments[0]).toLowerCase(Locale.ROOT).replace("evalsha", "eval"));
    eval[SCRIPT] = script.body();
    return eval;
  }

  /** Caches the script of an EVAL that another node ran, unless it was refused there. */
  void ranElsewhere(byte[][] arguments, Session session, byte[] reply) {
    boolean isError = reply.length > 0 && reply[0] == '-';
    if (isError && Bytes.text(reply).startsWith("-" + NOT_COMPILED)) {
      return;
    }
    Script script;
    try {
      script = cache.of(arguments[SCRIPT]);
    } catch (CommandException _) {
      return; // the reply names the mistake in its first line
    }
    cache.evaluated(script);
  }

  /** Keeps the script of an EVALSHA that another node ran from being evicted here as unused. */
  void knownRanElsewhere(byte[][] arguments, Session session, byte[] reply) {
    var _ = cache.find(Bytes.text(arguments[SCRIPT]));
  }

  /** Compiles a script on a script thread, and returns its SHA-1 if that succeeds. */
  void load(Invocation call) {
    Script script = cache.of(call.argument(2));
    Transaction<String> work =
        _ -> {
          ScriptThread scriptThread = scriptThreads.current();
          if (scriptThread == null) {
            throw new IllegalStateException("a script outside of a script thread");
          }
          compile(scriptThread.lua(), script);
          cache.load(script);
          return script.sha();
        };
    // a node that misses it gets the text with the first EVALSHA that is forwarded to it
    runner.onScriptThread(
        call,
        List.of(),
        work,
        Completions.of(
            sha -> AllNodes.ask(call, _ -> call.reply(out -> out.bulk(sha))), call::fail));
  }
}
