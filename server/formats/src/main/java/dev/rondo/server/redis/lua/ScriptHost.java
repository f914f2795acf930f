package dev.rondo.server.redis.lua;

import org.jspecify.annotations.Nullable;

/** The server operations available to a script. Called on the thread that runs the script. */
public interface ScriptHost {
  /**
   * Runs a command.
   *
   * @param budget counts the reply
   * @return its reply as scripts see it
   * @throws LuaFailure with {@link LuaFailure#reply} when it was refused or failed
   */
  LuaData call(byte[][] command, CopyBudget budget);

  /**
   * Whether the ACL rules of the script's user allow a command.
   *
   * @throws LuaFailure when there is no such command
   */
  boolean mayRun(byte[][] command);

  /**
   * Chooses the protocol in which commands answer the script.
   *
   * @param version 2 or 3
   */
  void respVersion(int version);

  /**
   * Writes a line to the server's log.
   *
   * @param level 0 for debug to 3 for warning
   */
  void log(int level, String message);

  /**
   * Why the script has to stop now, null when it may continue; asked repeatedly.
   *
   * @param usedBytes the memory that the interpreter uses
   */
  @Nullable String interruption(long usedBytes);

  /** The script is about to get an error for a limit that Redis does not have. */
  default void limitExceeded(String why) {}
}
