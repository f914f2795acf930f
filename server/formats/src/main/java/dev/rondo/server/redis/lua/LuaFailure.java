package dev.rondo.server.redis.lua;

/** An error that a function in Java raises in the script that called it. */
public final class LuaFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean isReply;
  private final boolean ofCommand;

  private LuaFailure(String message, boolean isReply, boolean ofCommand) {
    super(message, null, false, false);
    this.isReply = isReply;
    this.ofCommand = ofCommand;
  }

  /** An error whose message is prefixed with the script's position, as in Lua's own functions. */
  public static LuaFailure of(String message) {
    return new LuaFailure(message, false, false);
  }

  /** An error reply that starts with its code; raised as a table with the field {@code err}. */
  public static LuaFailure reply(String error) {
    return new LuaFailure(error, true, false);
  }

  /** As {@link #reply}, for a failed command whose error is already counted in the statistics. */
  public static LuaFailure ofCommand(String error) {
    return new LuaFailure(error, true, true);
  }

  /** Lua's standard "bad argument" error; positions count from 1. */
  static LuaFailure badArgument(int position, String function, String why) {
    return of("bad argument #%d to '%s' (%s)".formatted(position, function, why));
  }

  /** Whether it was made by {@link #ofCommand}. */
  boolean isOfCommand() {
    return ofCommand;
  }

  /** Whether this is an error reply, which starts with an error code. */
  boolean isReply() {
    return isReply;
  }

  /** The message. */
  public String text() {
    return String.valueOf(getMessage());
  }
}
