package dev.rondo.server.redis.lua;

import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import party.iroiro.luajava.Lua;
import party.iroiro.luajava.LuaNatives;

/**
 * Puts strings with any bytes on Lua's stack, because the binding's own strings end at a zero byte.
 * A string is loaded as the only constant of a compiled function that returns it. This Lua compiles
 * that function itself, so its format need not be known: only the constant in it, a length and the
 * bytes, is replaced.
 */
final class StringChunk {
  private static final String PLACEHOLDER = "the constant that is replaced";
  private static final int SMALL_BYTES = 64 << 10;

  private final byte[] before;
  private final byte[] behind;
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(SMALL_BYTES);

  StringChunk(Lua lua) {
    lua.load("return '" + PLACEHOLDER + "'");
    ByteBuffer dumped = lua.dump();
    byte[] compiled = new byte[dumped.remaining()];
    dumped.get(compiled);
    lua.pop(1);
    // The placeholder is also part of the chunk's name; the constant comes later, with its length
    // before
    // it.
    int at = new String(compiled, StandardCharsets.ISO_8859_1).lastIndexOf(PLACEHOLDER);
    before = Arrays.copyOf(compiled, at - Long.BYTES);
    behind = Arrays.copyOfRange(compiled, at + PLACEHOLDER.length() + 1, compiled.length);
  }

  void push(LuaNatives natives, long thread, byte[] bytes) {
    int length = before.length + Long.BYTES + bytes.length + 1 + behind.length;
    if (length <= SMALL_BYTES) {
      push(natives, thread, bytes, buffer.clear());
      return;
    }
    try (Arena arena = Arena.ofConfined()) {
      push(natives, thread, bytes, arena.allocate(length).asByteBuffer());
    }
  }

  private void push(LuaNatives natives, long thread, byte[] bytes, ByteBuffer chunk) {
    chunk.order(ByteOrder.nativeOrder());
    chunk.put(before).putLong(bytes.length + 1L).put(bytes).put((byte) 0).put(behind);
    int failed = natives.luaJ_loadbuffer(thread, chunk, chunk.position(), "=");
    if (failed == 0) {
      failed = natives.lua_pcall(thread, 0, 1, 0);
    }
    if (failed != 0) {
      natives.lua_settop(thread, -2);
      throw LuaFailure.of("not enough memory");
    }
  }
}
