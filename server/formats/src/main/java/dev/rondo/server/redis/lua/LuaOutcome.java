package dev.rondo.server.redis.lua;

import org.jspecify.annotations.Nullable;

/** How a script ended. */
public sealed interface LuaOutcome {
  /** The script returned a value. */
  record Returned(LuaData value) implements LuaOutcome {}

  /**
   * The script failed.
   *
   * @param error the message, starting with its error code
   * @param source the chunk that failed; null if the error occurred outside any chunk
   * @param line the line of that chunk
   * @param ofCommand whether this is a command's error that the script did not catch
   */
  record Failed(String error, @Nullable String source, int line, boolean ofCommand)
      implements LuaOutcome {}
}
