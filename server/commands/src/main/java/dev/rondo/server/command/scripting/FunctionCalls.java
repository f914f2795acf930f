package dev.rondo.server.command.scripting;

import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.command.scripting.functions.Catalog;
import dev.rondo.server.command.scripting.functions.Library;
import dev.rondo.server.command.scripting.runtime.Execution;
import dev.rondo.server.command.scripting.runtime.Script;
import dev.rondo.server.command.scripting.runtime.ScriptThread;
import dev.rondo.server.command.scripting.runtime.ScriptThreads;
import dev.rondo.server.redis.lua.LuaOutcome;
import dev.rondo.server.redis.lua.LuaState;
import dev.rondo.server.redis.lua.ScriptHost;
import java.util.List;
import java.util.Set;

/** FCALL and FCALL_RO. */
final class FunctionCalls {
  private static final int FUNCTION = 1;
  private static final String NOT_A_NUMBER = "ERR Bad number of keys provided";

  private final SeenLibraries libraries;
  private final LibraryLoader loader;
  private final ProgramRunner runner;

  FunctionCalls(SeenLibraries libraries, LibraryLoader loader, ProgramRunner runner) {

    this.libraries = libraries;
    this.loader = loader;
    this.runner = runner;
  }

  /** Calls the function that the call names. */
  void call(Invocation call, boolean readOnly) {
    Catalog.Found found = libraries.catalog().function(call.text(FUNCTION));
    if (found == null) {
      throw CommandException.refusal("ERR Function not found");
    }
    int keys = ProgramRunner.keyCount(call, NOT_A_NUMBER);
    runner.run(call, new FunctionProgram(found.library(), found.function()), keys, readOnly);
  }

  /** Whether a call of FCALL may change data, according to the function's flags. */
  boolean mayWrite(byte[][] arguments) {
    Catalog.Found found = libraries.catalog().function(Bytes.text(arguments[FUNCTION]));
    return found == null || !found.function().flags().contains(Script.Flag.NO_WRITES);
  }

  /** The current execution of the calling script thread. */
  static Execution execution(ScriptThreads scriptThreads) {
    ScriptThread scriptThread = scriptThreads.current();
    Execution execution = scriptThread == null ? null : scriptThread.execution();
    if (execution == null) {
      throw new IllegalStateException("a function outside of a script thread");
    }
    return execution;
  }

  /** Adapts a function to {@link Program}. */
  private final class FunctionProgram implements Program {
    private final Library library;
    private final Library.Function function;

    FunctionProgram(Library library, Library.Function function) {
      this.library = library;
      this.function = function;
    }

    @Override
    public String name() {
      return function.name();
    }

    @Override
    public boolean isFunction() {
      return true;
    }

    @Override
    public boolean declaresFlags() {
      return true;
    }

    @Override
    public Set<Script.Flag> flags() {
      return function.flags();
    }

    @Override
    public int sourceBytes() {
      return library.body().length;
    }

    @Override
    public void prepare(LuaState lua, Execution execution) {
      loader.prepare(lua, library, execution);
    }

    @Override
    public LuaOutcome run(
        LuaState lua, List<byte[]> keys, List<byte[]> arguments, ScriptHost host) {
      return lua.callFunction(library.id(), function.name(), keys, arguments, host);
    }
  }
}
