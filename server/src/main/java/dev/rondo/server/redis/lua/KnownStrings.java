package dev.rondo.server.redis.lua;

import org.jspecify.annotations.Nullable;
import party.iroiro.luajava.Lua;
import party.iroiro.luajava.LuaNatives;

/**
 * Strings that are kept both in Lua's registry and in Java, because copying one across costs as
 * much as ten other calls of the binding. These are the words of the reply OK, and the short
 * arguments of the latest commands: scripts repeat most of them.
 */
final class KnownStrings {
  private static final int MAX_ARGUMENTS = 512;
  private static final int MAX_BYTES = 256;

  private final LuaNatives natives;
  private final int registry;
  private final int okName;
  private final int okValue;

  /** The reference of a table with the number of each known argument, from 1. */
  private final int numbers;

  private final byte[][] arguments = new byte[MAX_ARGUMENTS][0];
  private int count;

  KnownStrings(Lua lua) {
    natives = lua.getLuaNatives();
    registry = natives.getRegistryIndex();
    okName = register(lua, "ok");
    okValue = register(lua, "OK");
    lua.createTable(0, MAX_ARGUMENTS);
    numbers = lua.ref();
  }

  private static int register(Lua lua, String text) {
    lua.push(text);
    return lua.ref();
  }

  /** The index of the registry, for which the binding would make a native call. */
  int registry() {
    return registry;
  }

  /** Pushes a new table that equals {@link LuaData#OK}. */
  void pushOk(long thread) {
    natives.lua_createtable(thread, 0, 1);
    natives.luaJ_rawgeti(thread, registry, okName);
    natives.luaJ_rawgeti(thread, registry, okValue);
    natives.lua_rawset(thread, -3);
  }

  /** Pushes the table that the next two methods need. A full one is replaced. */
  void pushTable(long thread) {
    if (count == MAX_ARGUMENTS) {
      natives.lua_createtable(thread, 0, MAX_ARGUMENTS);
      natives.lua_rawseti(thread, registry, numbers);
      count = 0;
    }
    natives.luaJ_rawgeti(thread, registry, numbers);
  }

  /**
   * The value at an index of the stack, if it is a known string; else null. Leaves one more value
   * on the stack, because one call of the binding can then remove those of several arguments.
   *
   * @param table the index of the table
   */
  byte @Nullable [] argument(long thread, int table, int index) {
    natives.lua_pushvalue(thread, index);
    natives.luaJ_rawget(thread, table);
    int number = (int) natives.lua_tonumber(thread, -1);
    return number == 0 ? null : arguments[number - 1];
  }

  /** Remembers the string at an index, and returns its bytes. They must not be changed any more. */
  byte[] remember(long thread, int table, int index, byte[] bytes) {
    if (count < MAX_ARGUMENTS && bytes.length <= MAX_BYTES) {
      arguments[count++] = bytes;
      natives.lua_pushvalue(thread, index);
      natives.lua_pushnumber(thread, count);
      natives.lua_rawset(thread, table);
    }
    return bytes;
  }
}
