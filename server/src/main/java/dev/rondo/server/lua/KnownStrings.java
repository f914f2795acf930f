package dev.rondo.server.lua;

import org.jspecify.annotations.Nullable;
import party.iroiro.luajava.Lua;
import party.iroiro.luajava.LuaNatives;

/**
 * Strings that are kept both in Lua's registry and in Java, because copying one across costs as
 * much as ten other calls of the binding. These are the words of the reply OK, and the first
 * arguments of the latest command: a loop repeats most of them.
 */
final class KnownStrings {
  private static final int ARGUMENTS = 4;
  private static final int MAX_BYTES = 256;

  private final LuaNatives natives;
  private final int registry;
  private final int okName;
  private final int okValue;
  private final int[] references = new int[ARGUMENTS];
  private final byte[][] arguments = new byte[ARGUMENTS][0];

  KnownStrings(Lua lua) {
    natives = lua.getLuaNatives();
    registry = natives.getRegistryIndex();
    okName = register(lua, "ok");
    okValue = register(lua, "OK");
    for (int i = 0; i < ARGUMENTS; i++) {
      references[i] = register(lua, "");
    }
  }

  private static int register(Lua lua, String text) {
    lua.push(text);
    return lua.ref();
  }

  /** Pushes a new table that equals {@link LuaData#OK}. */
  void pushOk(long thread) {
    natives.lua_createtable(thread, 0, 1);
    natives.luaJ_rawgeti(thread, registry, okName);
    natives.luaJ_rawgeti(thread, registry, okValue);
    natives.lua_rawset(thread, -3);
  }

  /**
   * An argument of the running function, if it is the one remembered for its position; else null.
   * May leave a value on the stack: Lua gives a function room for 20, and drops them when it
   * returns.
   *
   * @param position 0 for the first
   */
  byte @Nullable [] argument(long thread, int position) {
    if (position >= ARGUMENTS) {
      return null;
    }
    natives.luaJ_rawgeti(thread, registry, references[position]);
    return natives.lua_rawequal(thread, position + 1, -1) != 0 ? arguments[position] : null;
  }

  /** Remembers an argument of the running function. The bytes must not be changed any more. */
  void remember(long thread, int position, byte[] bytes) {
    if (position < ARGUMENTS && bytes.length <= MAX_BYTES) {
      natives.lua_pushvalue(thread, position + 1);
      natives.lua_rawseti(thread, registry, references[position]);
      arguments[position] = bytes;
    }
  }
}
