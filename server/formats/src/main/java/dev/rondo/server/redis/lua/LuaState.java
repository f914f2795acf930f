package dev.rondo.server.redis.lua;

import dev.rondo.server.redis.lua.LuaData.Num;
import dev.rondo.server.redis.lua.LuaData.Str;
import dev.rondo.server.redis.lua.LuaData.Table;
import dev.rondo.storage.bytes.Hashes;
import java.lang.foreign.Arena;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import party.iroiro.luajava.Lua;
import party.iroiro.luajava.LuaNatives;
import party.iroiro.luajava.lua51.Lua51;

/**
 * An interpreter with the sandbox in it. One thread at a time. When {@link #isUnusable} it has to
 * be closed and another one made: a script was stopped in it, or has left things behind.
 *
 * <p>Each Java function is called through a wrapper that catches everything. The binding raises the
 * error in the script after Java has returned, so a Lua error never unwinds a Java frame.
 */
public final class LuaState implements AutoCloseable {
  /** The field with which Redis flags a command error as already counted in the statistics. */
  public static final String COUNTED = "ignore_error_stats_update";

  /** The stack of an interpreter's thread. Matching a pattern may recurse deeply in native code. */
  public static final long STACK_BYTES = 32L << 20;

  private static final String[] LIBRARIES = {"", "table", "string", "math", "debug"};

  /** Deep enough for what cjson writes, and for any reply. */
  private static final int MAX_DEPTH = 1002;

  /** The return value that makes the binding raise the top of the stack as an error. */
  private static final int RAISE = -1;

  /** The interpreter counts lines, brackets and the like in ints, and checks none of them. */
  private static final int MAX_SOURCE_BYTES = 64 << 20;

  private static final int MAX_COMPILED = 1000;
  private static final int PARTS_OF_FAILURE = 6;
  private static final int PRELUDE_FUNCTIONS = 3;

  private final Lua lua;
  private final LuaNatives natives;
  private final long thread;
  private final LuaStrings strings;
  private final CjsonLibrary cjson = new CjsonLibrary();
  private final ScriptRandom random;
  private final Map<String, Integer> compiled = new HashMap<>();
  private final int registry;
  private final int arrayMetatable;
  private final int run;
  private final int loadLibrary;
  private final int callFunction;
  private final Dialect dialect;
  private final boolean isStrict;
  private final Set<String> libraries = new HashSet<>();
  private @Nullable ScriptHost host;
  private LuaOutcome.@Nullable Failed stopped;
  private boolean unusable;
  private int probe;

  /** In a strict interpreter, all calls of a run share one. */
  private CopyBudget budgetOfRun = new CopyBudget(this::checkCopies);

  /** The length of the arguments of the running script. The limits of requests bound it. */
  private long argumentBytes;

  public LuaState(Dialect dialect, RandomGenerator seeds) {
    this(dialect, seeds, false);
  }

  /**
   * @param seeds gives the seed of {@code math.random}
   * @param isStrict whether it also asks for an {@linkplain ScriptHost#interruption interruption}
   *     before each native call that may take long or need a deep stack
   */
  public LuaState(Dialect dialect, RandomGenerator seeds, boolean isStrict) {
    this.isStrict = isStrict;
    this.dialect = dialect;
    random = new ScriptRandom(seeds.nextLong());
    byte[] prelude = LuaLibrary.prelude();
    lua = new Lua51();
    natives = lua.getLuaNatives();
    thread = lua.getPointer();
    registry = natives.getRegistryIndex();
    for (String library : LIBRARIES) {
      lua.openLibrary(library);
    }
    natives.lua_settop(thread, 0);
    strings = new LuaStrings();
    lua.createTable(0, 0);
    arrayMetatable = lua.ref();
    pushNatives(dialect.version());
    lua.setGlobal("native");
    String failure = loadAsItIs(prelude, "=prelude");
    if (failure != null || natives.lua_pcall(thread, 0, PRELUDE_FUNCTIONS, 0) != 0) {
      String why =
          failure == null ? new String(stack().bytes(-1), StandardCharsets.UTF_8) : failure;
      lua.close();
      throw new IllegalStateException("the sandbox does not load: " + why);
    }
    callFunction = natives.luaL_ref(thread, registry);
    loadLibrary = natives.luaL_ref(thread, registry);
    run = natives.luaL_ref(thread, registry);
  }

  private LuaStack stack() {
    return stack(lua);
  }

  private LuaStack stack(Lua caller) {
    return new LuaStack(
        caller,
        strings,
        registry,
        arrayMetatable,
        isStrict ? budgetOfRun : new CopyBudget(this::checkCopies));
  }

  public Dialect dialect() {
    return dialect;
  }

  /** Whether no script may run in it any more. */
  public boolean isUnusable() {
    return unusable;
  }

  @Override
  public void close() {
    lua.close();
  }

  // Compiling and running.

  /**
   * Compiles a script, unless it was already.
   *
   * @param id names it for {@link #run}
   * @return why it cannot be compiled; null when it can
   */
  public @Nullable String compile(String id, byte[] source) {
    if (compiled.containsKey(id)) {
      return null;
    }
    String failure = load(source, "@user_script");
    if (failure != null) {
      return failure;
    }
    if (compiled.size() >= MAX_COMPILED) {
      compiled.values().forEach(ref -> natives.luaL_unref(thread, registry, ref));
      compiled.clear();
    }
    compiled.put(id, natives.luaL_ref(thread, registry));
    return null;
  }

  /** Leaves a chunk on the stack, or returns the compile error. Chunks are text, never compiled. */
  private @Nullable String load(byte[] source, String name) {
    if (source.length > MAX_SOURCE_BYTES) {
      return "the script is too long";
    }
    String mistake = loadAsItIs(source, name);
    byte[] guarded = mistake == null ? SourceGuard.guarded(source) : null;
    if (guarded == null) {
      return mistake;
    }
    natives.lua_settop(thread, 0);
    return loadAsItIs(guarded, name);
  }

  private @Nullable String loadAsItIs(byte[] source, String name) {
    boolean isBinary = source.length > 0 && source[0] == '\033';
    int length = source.length + (isBinary ? 1 : 0);
    try (Arena arena = Arena.ofConfined()) {
      ByteBuffer chunk = arena.allocate(length).asByteBuffer();
      if (isBinary) {
        chunk.put((byte) ' ');
      }
      chunk.put(source);
      if (natives.luaJ_loadbuffer(thread, chunk, length, name) == 0) {
        return null;
      }
    }
    String why = new String(stack().bytes(-1), StandardCharsets.ISO_8859_1);
    natives.lua_settop(thread, 0);
    return why;
  }

  /** Runs a script that was compiled. */
  public LuaOutcome run(
      String id, List<byte[]> keys, List<byte[]> arguments, ScriptHost scriptHost) {
    Integer function = compiled.get(id);
    if (function == null) {
      throw new IllegalArgumentException("not compiled: " + id);
    }
    return call(
        run,
        scriptHost,
        stack -> {
          natives.luaJ_rawgeti(thread, registry, function);
          stack.pushList(keys);
          stack.pushList(arguments);
        });
  }

  /** Whether a library was loaded. */
  public boolean hasLibrary(String id) {
    return libraries.contains(id);
  }

  /**
   * Runs the code of a library of functions, which registers them.
   *
   * @param id names the library for {@link #callFunction}
   * @return a list of tables with {@code name}, and maybe {@code description} and {@code flags}
   * @throws LuaFailure when it cannot be compiled, with the reason
   */
  public LuaOutcome loadLibrary(String id, byte[] source, ScriptHost scriptHost) {
    String mistake = load(source, "@user_function");
    if (mistake != null) {
      throw LuaFailure.of(mistake);
    }
    int code = natives.luaL_ref(thread, registry);
    LuaOutcome outcome =
        call(
            loadLibrary,
            scriptHost,
            stack -> {
              natives.luaJ_rawgeti(thread, registry, code);
              stack.push(LuaData.of(id));
            });
    natives.luaL_unref(thread, registry, code);
    if (outcome instanceof LuaOutcome.Returned) {
      // The prelude clears its libraries at the same limit.
      if (libraries.size() >= MAX_COMPILED && !libraries.contains(id)) {
        libraries.clear();
      }
      libraries.add(id);
    }
    return outcome;
  }

  /** Calls a function of a library that was loaded. */
  public LuaOutcome callFunction(
      String id, String name, List<byte[]> keys, List<byte[]> arguments, ScriptHost scriptHost) {
    if (!libraries.contains(id)) {
      throw new IllegalArgumentException("not loaded: " + id);
    }
    return call(
        callFunction,
        scriptHost,
        stack -> {
          stack.push(LuaData.of(id));
          stack.push(LuaData.of(name));
          stack.pushList(keys);
          stack.pushList(arguments);
        });
  }

  /** Calls a prelude function with the values that {@code arguments} pushes. */
  private LuaOutcome call(int function, ScriptHost scriptHost, Consumer<LuaStack> arguments) {
    cjson.reset();
    random.forgetSeed();
    budgetOfRun = new CopyBudget(this::checkCopies);
    host = scriptHost;
    LuaStack stack = stack();
    try {
      natives.luaJ_rawgeti(thread, registry, function);
      arguments.accept(stack);
      argumentBytes = stack.pushedListBytes();
      int count = natives.lua_gettop(thread) - 1;
      boolean failed = natives.lua_pcall(thread, count, PARTS_OF_FAILURE, 0) != 0;
      return failed || stopped != null ? unexpected(stack) : outcome(stack);
    } finally {
      host = null;
      natives.lua_settop(thread, 0);
    }
  }

  /** The script was stopped, or ran out of memory. */
  private LuaOutcome unexpected(LuaStack stack) {
    unusable = true;
    LuaOutcome.Failed why = stopped;
    if (why != null) {
      stopped = null;
      return why;
    }
    return new LuaOutcome.Failed(
        "ERR " + new String(stack.bytes(-1), StandardCharsets.ISO_8859_1), null, 0, false);
  }

  @SuppressWarnings("ReferenceEquality") // identity is meant
  private LuaOutcome outcome(LuaStack stack) {
    unusable |= stack.read(2, 0) == LuaData.FALSE;
    try {
      if (stack.read(1, 0) == LuaData.TRUE) {
        return new LuaOutcome.Returned(stack.read(3, MAX_DEPTH));
      }
      String error = String.valueOf(stack.read(3, 0));
      String source = stack.read(4, 0) instanceof Str text ? text.toString() : null;
      int line = stack.read(5, 0) instanceof Num number ? (int) number.value() : 0;
      return new LuaOutcome.Failed(error, source, line, stack.read(6, 0) == LuaData.TRUE);
    } catch (LuaFailure e) {
      return new LuaOutcome.Failed("ERR " + e.text(), null, 0, false);
    }
  }

  // Functions in Java.

  private void pushNatives(String version) {
    lua.createTable(0, 0);
    field("version", LuaData.of(version));
    field("version_number", LuaData.of(versionNumber(version)));
    field("null", LuaData.NULL);
    field("is_strict", LuaData.of(isStrict));
    lua.refGet(arrayMetatable);
    lua.setField(-2, "array_metatable");
    lua.push(_ -> setProbe());
    lua.setField(-2, "set_probe");
    function("guarded", 0, LuaState::guarded);
    commandFunction("call", (command, budget) -> host().call(command, budget));
    commandFunction("acl_check_cmd", (command, _) -> LuaData.of(host().mayRun(command)));
    function("pcall", this::protectedCall);
    new RedisLibrary(this::host).functions().forEach((name, each) -> function(name, 0, each));
    function("random", 0, _ -> List.of(LuaData.of(random.next())));
    function("randomseed", 0, this::seed);
    function("tick", 0, this::tick);
    function("exceeded", 0, this::exceeded);
    function("clock", 0, _ -> List.of(LuaData.of(cpuSeconds())));
    library("bit", 0, BitLibrary.functions());
    library("cjson", MAX_DEPTH, cjson.functions());
    library("cmsgpack", MAX_DEPTH, CmsgpackLibrary.functions());
    library("struct", 0, StructLibrary.functions());
  }

  private int setProbe() {
    probe = lua.ref();
    return 0;
  }

  private static List<LuaData> guarded(LuaArguments arguments) {
    byte[] guarded = SourceGuard.guarded(arguments.bytes(0));
    return guarded == null ? List.of() : List.of(LuaData.of(guarded));
  }

  /** For {@code os.clock}: only this thread counts, because other scripts run at the same time. */
  private static double cpuSeconds() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1e9;
  }

  private static double versionNumber(String version) {
    int number = 0;
    for (String part : version.split("\\.", -1)) {
      number = number << 8 | Integer.parseInt(part);
    }
    return number;
  }

  private void field(String name, LuaData value) {
    stack().push(value);
    lua.setField(-2, name);
  }

  private void library(String name, int maxDepth, Map<String, LuaFunction> functions) {
    lua.createTable(0, functions.size());
    functions.forEach((each, function) -> function(each, maxDepth, function));
    lua.setField(-2, name);
  }

  /**
   * Adds a function to the table on top of the stack.
   *
   * @param maxDepth how many levels of its arguments' tables it looks at
   */
  private void function(String name, int maxDepth, LuaFunction function) {
    function(
        name,
        stack -> {
          List<LuaData> results =
              function.call(new LuaArguments(name, stack.readAll(maxDepth), stack.budget()));
          results.forEach(stack::push);
          return results.size();
        });
  }

  /** Adds a function whose arguments are a command. */
  private void commandFunction(String name, BiFunction<byte[][], CopyBudget, LuaData> function) {
    function(
        name,
        stack -> {
          stack.pushIntoRoom(function.apply(stack.readCommand(), stack.budget()));
          return 1;
        });
  }

  /** Adds a function that leaves its results on top of the stack and returns their number. */
  private void function(String name, ToIntFunction<LuaStack> function) {
    lua.push(caller -> call(stack(caller), function));
    lua.setField(-2, name);
  }

  private int call(LuaStack stack, ToIntFunction<LuaStack> function) {
    // Whatever allocates may call the prelude's finalizer, which must not overflow a stack there.
    if (!stack.tryCall(probe)) {
      return RAISE;
    }
    try {
      return function.applyAsInt(stack);
    } catch (LuaFailure e) {
      return fail(stack, e);
    } catch (RuntimeException | StackOverflowError e) {
      return fail(stack, LuaFailure.reply("ERR " + e));
    }
  }

  /** Pushes an error, which the binding raises once no Java frame is left. */
  private static int fail(LuaStack stack, LuaFailure failure) {
    stack.clear();
    LuaData error =
        failure.isReply()
            ? errorTable(failure)
            : LuaData.of(stack.callersPosition() + failure.text());
    stack.push(error);
    return RAISE;
  }

  /** Redis flags errors of commands so that they are counted once. */
  private static LuaData errorTable(LuaFailure failure) {
    LuaData.Field error = new LuaData.Field(LuaData.of("err"), LuaData.of(failure.text()));
    LuaData.Field counted = new LuaData.Field(LuaData.of(COUNTED), LuaData.TRUE);
    return new Table(failure.isOfCommand() ? List.of(error, counted) : List.of(error));
  }

  private ScriptHost host() {
    ScriptHost now = host;
    if (now == null) {
      throw LuaFailure.reply("ERR redis.call/pcall can only be called inside a script invocation");
    }
    return now;
  }

  private int protectedCall(LuaStack stack) {
    LuaData reply;
    try {
      reply = host().call(stack.readCommand(), stack.budget());
    } catch (LuaFailure e) {
      stack.clear();
      reply = errorTable(e);
    }
    stack.pushIntoRoom(reply);
    return 1;
  }

  /** The SHA-1 of some bytes in lower-case hexadecimal digits. */
  public static String sha1(byte[] bytes) {
    return Hashes.hex("SHA-1", bytes);
  }

  private List<LuaData> seed(LuaArguments arguments) {
    random.seed(arguments.integer(0));
    return List.of();
  }

  private List<LuaData> tick(LuaArguments arguments) {
    String why = interruption(arguments.integer(0));
    if (why == null) {
      return List.of();
    }
    unusable = true;
    String source = arguments.at(1) instanceof Str text ? text.toString() : null;
    stopped = new LuaOutcome.Failed("ERR " + why, source, (int) arguments.integer(2, 0), false);
    return List.of(LuaData.of(why));
  }

  private List<LuaData> exceeded(LuaArguments arguments) {
    host().limitExceeded(String.valueOf(arguments.at(0)));
    return List.of();
  }

  /** Copies are short-lived, so they may take twice the interpreter's limit. */
  private void checkCopies(long bytes) {
    String why = host == null ? null : interruption(bytes / 2);
    if (why != null) {
      throw LuaFailure.of(why);
    }
  }

  private @Nullable String interruption(long usedBytes) {
    return host().interruption(Math.max(0, usedBytes - argumentBytes));
  }
}
