package dev.rondo.server.redis.lua;

import dev.rondo.resp.RealFormat;
import dev.rondo.server.redis.lua.LuaData.Bool;
import dev.rondo.server.redis.lua.LuaData.Field;
import dev.rondo.server.redis.lua.LuaData.Num;
import dev.rondo.server.redis.lua.LuaData.Str;
import dev.rondo.server.redis.lua.LuaData.Table;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import party.iroiro.luajava.Lua;
import party.iroiro.luajava.LuaNatives;

/**
 * Reads and writes the stack of a Lua thread. Strings are binary-safe here, unlike those of the
 * binding. Never runs a metamethod.
 */
final class LuaStack {
  /**
   * The maximum number of values per read, so that tables with cyclic or repeated references cannot
   * expand without bound.
   */
  private static final int MAX_VALUES = 4_000_000;

  private static final int NIL = 0;
  private static final int BOOLEAN = 1;
  private static final int LIGHT_USERDATA = 2;
  private static final int NUMBER = 3;
  private static final int STRING = 4;
  private static final int TABLE = 5;
  private static final String[] OTHERS = {"function", "userdata", "thread"};

  /** Stack slots per nesting level: the table, a key, a value, and temporaries. */
  private static final int SLOTS_A_LEVEL = 5;

  private final LuaNatives natives;
  private final int registry;
  private final long thread;
  private final LuaStrings strings;
  private final int arrayMetatable;
  private final CopyBudget budget;
  private int values;
  private long listBytes;

  /**
   * @param registry the index of the registry, for which the binding would make a native call
   * @param arrayMetatable the reference of the metatable of cjson's arrays
   */
  LuaStack(Lua lua, LuaStrings strings, int registry, int arrayMetatable, CopyBudget budget) {
    this.arrayMetatable = arrayMetatable;
    this.budget = budget;
    this.natives = lua.getLuaNatives();
    this.registry = registry;
    this.thread = lua.getPointer();
    this.strings = strings;
  }

  CopyBudget budget() {
    return budget;
  }

  /** Calls a function of the registry. If it fails, returns false and leaves the error on top. */
  boolean tryCall(int reference) {
    natives.luaJ_rawgeti(thread, registry, reference);
    return natives.lua_pcall(thread, 0, 0, 0) == 0;
  }

  int size() {
    return natives.lua_gettop(thread);
  }

  void clear() {
    natives.lua_settop(thread, 0);
  }

  void pop(int count) {
    natives.lua_settop(thread, -count - 1);
  }

  /** Removes and returns everything on the stack, from the bottom. */
  List<LuaData> readAll(int maxDepth) {
    int size = size();
    List<LuaData> all = new ArrayList<>(size);
    for (int i = 1; i <= size; i++) {
      all.add(read(i, maxDepth));
    }
    clear();
    return all;
  }

  /**
   * Removes and returns everything on the stack as the arguments of a command: strings, and numbers
   * as Redis writes them.
   */
  byte[][] readCommand() {
    byte[][] command = new byte[size()][];
    if (command.length == 0) {
      throw LuaFailure.reply("ERR Please specify at least one argument for this redis lib call");
    }
    for (int i = 0; i < command.length; i++) {
      command[i] = readArgument(i + 1);
    }
    clear(); // the arguments may have left no room for the reply
    return command;
  }

  private byte[] readArgument(int index) {
    return switch (natives.lua_type(thread, index)) {
      case STRING -> bytes(index);
      case NUMBER -> text(natives.lua_tonumber(thread, index));
      default ->
          throw LuaFailure.reply("ERR Lua redis lib command arguments must be strings or integers");
    };
  }

  /** Formats a number; negative zero becomes "0". */
  private static byte[] text(double number) {
    String text = number == 0 ? "0" : RealFormat.format(number);
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * A value.
   *
   * @param index from the bottom, 1 for the first
   * @param maxDepth how many levels of tables are read, deeper ones are {@link LuaData#TOO_DEEP}
   */
  LuaData read(int index, int maxDepth) {
    values++;
    budget.takeValue();
    if (values > MAX_VALUES) {
      throw LuaFailure.of("table has too many values");
    }
    int type = natives.lua_type(thread, index);
    return switch (type) {
      case NIL -> LuaData.NIL;
      case BOOLEAN -> LuaData.of(natives.lua_toboolean(thread, index) != 0);
      case LIGHT_USERDATA -> LuaData.NULL;
      case NUMBER -> new Num(natives.lua_tonumber(thread, index));
      case STRING -> new Str(bytes(index));
      case TABLE -> maxDepth > 0 ? table(index, maxDepth - 1) : LuaData.TOO_DEEP;
      default -> new LuaData.Other(OTHERS[type - TABLE - 1]);
    };
  }

  private Table table(int index, int maxDepth) {
    room(SLOTS_A_LEVEL);
    List<Field> fields = new ArrayList<>();
    natives.lua_pushnil(thread);
    int keyAt = size();
    while (natives.lua_next(thread, index) != 0) {
      LuaData value = read(keyAt + 1, maxDepth);
      fields.add(new Field(read(keyAt, 0), value));
      pop(1);
    }
    return new Table(fields, isFlaggedAsArray(index));
  }

  private boolean isFlaggedAsArray(int index) {
    if (natives.lua_getmetatable(thread, index) == 0) {
      return false;
    }
    natives.luaJ_rawgeti(thread, registry, arrayMetatable);
    natives.luaJ_pushstring(thread, "__is_cjson_array");
    natives.luaJ_rawget(thread, -3);
    boolean isFlagged =
        natives.lua_rawequal(thread, -3, -2) != 0 || natives.lua_toboolean(thread, -1) != 0;
    pop(3);
    return isFlagged;
  }

  /** The bytes of a string. */
  byte[] bytes(int index) {
    return strings.read(thread, index, budget);
  }

  void push(LuaData value) {
    room(SLOTS_A_LEVEL);
    pushIntoRoom(value);
  }

  /** Pushes a value without checking for room, which an empty stack always has. */
  void pushIntoRoom(LuaData value) {
    switch (value) {
      case Bool(boolean isTrue) -> natives.lua_pushboolean(thread, isTrue ? 1 : 0);
      case Num(double number) -> natives.lua_pushnumber(thread, number);
      case Str(byte[] bytes) -> strings.push(thread, bytes);
      case LuaData.Null _ -> natives.lua_pushlightuserdata(thread, 0);
      case Table table -> pushTable(table);
      case LuaData.Nil _, LuaData.TooDeep _, LuaData.Other _ -> natives.lua_pushnil(thread);
    }
  }

  private void pushTable(Table table) {
    room(SLOTS_A_LEVEL);
    List<Field> fields = table.fields();
    boolean isList = table.isList();
    natives.lua_createtable(thread, isList ? grownCapacity(fields.size()) : 0, 0);
    for (int i = 0; i < fields.size(); i++) {
      if (isList) {
        pushIntoRoom(fields.get(i).value());
        natives.lua_rawseti(thread, -2, i + 1);
      } else {
        pushIntoRoom(fields.get(i).key());
        pushIntoRoom(fields.get(i).value());
        natives.lua_rawset(thread, -3);
      }
    }
    if (table.isArray()) {
      natives.luaJ_rawgeti(thread, registry, arrayMetatable);
      natives.luaJ_setmetatable(thread, -2);
    }
  }

  /** The capacity of a list that has grown to a size. It decides what {@code #} says of holes. */
  private static int grownCapacity(int size) {
    return size <= 1 ? size : Integer.highestOneBit(size - 1) << 1;
  }

  /** A table with these strings at 1, 2, ... */
  void pushList(List<byte[]> texts) {
    room(SLOTS_A_LEVEL);
    natives.lua_createtable(thread, texts.size(), 0);
    for (int i = 0; i < texts.size(); i++) {
      listBytes += texts.get(i).length;
      strings.push(thread, texts.get(i));
      natives.lua_rawseti(thread, -2, i + 1);
    }
  }

  /** The length of all strings that {@link #pushList} got. */
  long pushedListBytes() {
    return listBytes;
  }

  /** The source position of the running function's caller: {@code chunk:line: }, or empty. */
  String callersPosition() {
    room(1);
    natives.luaL_where(thread, 1);
    String position = new String(bytes(-1), StandardCharsets.ISO_8859_1);
    pop(1);
    return position;
  }

  private void room(int slots) {
    if (natives.lua_checkstack(thread, slots) == 0) {
      throw LuaFailure.of("reached lua stack limit");
    }
  }
}
