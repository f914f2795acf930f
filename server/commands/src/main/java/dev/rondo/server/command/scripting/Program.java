package dev.rondo.server.command.scripting;

import dev.rondo.server.command.scripting.runtime.Execution;
import dev.rondo.server.command.scripting.runtime.Script;
import dev.rondo.server.redis.lua.LuaOutcome;
import dev.rondo.server.redis.lua.LuaState;
import dev.rondo.server.redis.lua.ScriptHost;
import java.util.List;
import java.util.Set;

/** What a call runs: a script, or a function of a library. */
interface Program {
  /** The program's name in error messages. */
  String name();

  boolean isFunction();

  /** The length of what {@link #prepare} compiles. */
  int sourceBytes();

  /** Whether it declares flags; otherwise it is assumed to do anything. */
  boolean declaresFlags();

  Set<Script.Flag> flags();

  /**
   * Loads it into an interpreter; called on that interpreter's thread.
   *
   * @throws dev.rondo.server.command.CommandException when it cannot be compiled
   */
  void prepare(LuaState lua, Execution execution);

  /** Runs it; {@link #prepare} must have been called. */
  LuaOutcome run(LuaState lua, List<byte[]> keys, List<byte[]> arguments, ScriptHost host);

  default boolean is(Script.Flag flag) {
    return flags().contains(flag);
  }
}
