package dev.rondo.server.command.scripting;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.scripting.functions.Library;
import dev.rondo.server.command.scripting.functions.LibrarySource;
import dev.rondo.server.command.scripting.runtime.Execution;
import dev.rondo.server.command.scripting.runtime.Script;
import dev.rondo.server.redis.lua.CopyBudget;
import dev.rondo.server.redis.lua.LuaData;
import dev.rondo.server.redis.lua.LuaData.Str;
import dev.rondo.server.redis.lua.LuaData.Table;
import dev.rondo.server.redis.lua.LuaFailure;
import dev.rondo.server.redis.lua.LuaOutcome;
import dev.rondo.server.redis.lua.LuaState;
import dev.rondo.server.redis.lua.ScriptHost;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads libraries into an interpreter, and finds the functions that they register. */
final class LibraryLoader {
  private static final Logger LOG = LoggerFactory.getLogger("dev.rondo.script");

  /** How long the code of a library may run when it is loaded, as in Redis. */
  private static final long MAX_LOAD_NANOS = 500_000_000;

  private static final String TOO_SLOW = "FUNCTION LOAD timeout";

  private final LongSupplier nanoClock;

  LibraryLoader(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /**
   * Loads a library; on the interpreter's thread.
   *
   * @param execution limits the time
   * @throws CommandException when it cannot be loaded
   */
  Library load(LuaState lua, LibrarySource source, Execution execution) {
    Library bare =
        new Library(source.name(), LuaState.sha1(source.body()), source.body(), List.of());
    LuaData registered = load(lua, bare.id(), source.code(), execution);
    List<Library.Function> functions = new ArrayList<>();
    if (registered instanceof Table table) {
      table.list().forEach(each -> functions.add(function((Table) each)));
    }
    if (functions.isEmpty()) {
      throw CommandException.refusal("ERR No functions registered");
    }
    return new Library(bare.name(), bare.sha(), bare.body(), functions);
  }

  /** Loads a library into an interpreter after another node or thread has loaded it. */
  void prepare(LuaState lua, Library library, Execution execution) {
    if (!lua.hasLibrary(library.id())) {
      var _ = load(lua, library.id(), LibrarySource.of(library.body()).code(), execution);
    }
  }

  private LuaData load(LuaState lua, String id, byte[] code, Execution execution) {
    try {
      LuaOutcome outcome = lua.loadLibrary(id, code, new Host(execution, nanoClock));
      if (outcome instanceof LuaOutcome.Failed failed) {
        throw CommandException.refusal("ERR Error registering functions: " + failed.error());
      }
      return ((LuaOutcome.Returned) outcome).value();
    } catch (LuaFailure e) {
      throw CommandException.refusal("ERR Error compiling function: " + e.text());
    }
  }

  private static Library.Function function(Table table) {
    return new Library.Function(
        text(table.get("name")).orElseThrow(),
        text(table.get("description")).orElse(null),
        flags(table.get("flags")));
  }

  private static Optional<String> text(LuaData value) {
    return value instanceof Str text ? Optional.of(text.toString()) : Optional.empty();
  }

  private static Set<Script.Flag> flags(LuaData value) {
    Set<Script.Flag> flags = EnumSet.noneOf(Script.Flag.class);
    if (value instanceof Table table) {
      table.list().forEach(name -> Script.Flag.of(name.toString()).ifPresent(flags::add));
    }
    return flags;
  }

  /** The host during the loading of a library: offers only logging and the time limit. */
  private static final class Host implements ScriptHost {
    private final Execution execution;
    private final LongSupplier nanoClock;
    private final long startedNanos;

    Host(Execution execution, LongSupplier nanoClock) {
      this.execution = execution;
      this.nanoClock = nanoClock;
      this.startedNanos = nanoClock.getAsLong();
    }

    @Override
    public LuaData call(byte[][] command, CopyBudget budget) {
      throw new IllegalStateException("libraries see no commands while they are loaded");
    }

    @Override
    public boolean mayRun(byte[][] command) {
      throw new IllegalStateException("libraries see no commands while they are loaded");
    }

    @Override
    public void respVersion(int version) {
      throw new IllegalStateException("libraries see no protocol while they are loaded");
    }

    @Override
    public void log(int level, String message) {
      LOG.info("{}", message);
    }

    @Override
    public @Nullable String interruption(long usedBytes) {
      long now = nanoClock.getAsLong();
      return now - startedNanos > MAX_LOAD_NANOS ? TOO_SLOW : execution.interruption(usedBytes);
    }
  }
}
