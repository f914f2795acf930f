package dev.rondo.server.redis.lua;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;

/**
 * Copies strings with any bytes to and from Lua's stack. It calls Lua's C functions itself, because
 * the binding's strings end at a zero byte, and cost as much as ten other calls. Pointers are
 * 64-bit numbers, as in the binding.
 *
 * <p>The binding must have loaded its library before this class is used. One thread at a time.
 */
@SuppressWarnings("restricted") // the launcher enables native access
final class LuaStrings {
  private static final int BUFFER_BYTES = 16 << 10;
  private static final MemorySegment MEMORY = MemorySegment.NULL.reinterpret(Long.MAX_VALUE);

  private static final MethodHandle PUSH =
      function("lua_pushlstring", FunctionDescriptor.ofVoid(JAVA_LONG, JAVA_LONG, JAVA_LONG));
  private static final MethodHandle FIND =
      function("lua_tolstring", FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_INT, JAVA_LONG));

  private final MemorySegment buffer = Arena.ofAuto().allocate(BUFFER_BYTES);
  private final MemorySegment length = Arena.ofAuto().allocate(JAVA_LONG);

  private static MethodHandle function(String name, FunctionDescriptor type) {
    return Linker.nativeLinker()
        .downcallHandle(SymbolLookup.loaderLookup().findOrThrow(name), type);
  }

  /** Lua may run the sandbox's finalizer meanwhile, which neither fails nor calls Java there. */
  void push(long thread, byte[] bytes) {
    if (bytes.length <= BUFFER_BYTES) {
      push(thread, bytes, buffer);
      return;
    }
    try (Arena arena = Arena.ofConfined()) {
      push(thread, bytes, arena.allocate(bytes.length));
    }
  }

  private static void push(long thread, byte[] bytes, MemorySegment copy) {
    MemorySegment.copy(bytes, 0, copy, JAVA_BYTE, 0, bytes.length);
    try {
      PUSH.invokeExact(thread, copy.address(), (long) bytes.length);
    } catch (Throwable e) {
      throw new AssertionError("a C function throws nothing", e);
    }
  }

  /** Returns the string or number at an index of the stack; empty for another value. */
  byte[] read(long thread, int index, CopyBudget budget) {
    long address;
    try {
      address = (long) FIND.invokeExact(thread, index, length.address());
    } catch (Throwable e) {
      throw new AssertionError("a C function throws nothing", e);
    }
    if (address == 0) {
      return new byte[0];
    }
    long size = length.get(JAVA_LONG, 0);
    budget.take(size);
    byte[] bytes = new byte[Math.toIntExact(size)];
    MemorySegment.copy(MEMORY, JAVA_BYTE, address, bytes, 0, bytes.length);
    return bytes;
  }
}
