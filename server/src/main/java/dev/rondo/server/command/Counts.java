package dev.rondo.server.command;

import dev.rondo.server.text.Numbers;

/** Parses count arguments, with Redis's errors for values out of range. */
public final class Counts {
  private Counts() {}

  /**
   * Parses a non-negative count.
   *
   * @throws CommandException "value is out of range, must be positive"
   */
  public static long positive(byte[] text) {
    return atLeast(0, text, "value is out of range, must be positive");
  }

  /**
   * Parses a count of at least {@code least}.
   *
   * @param error the message for an invalid count, without the error code
   * @throws CommandException with that error
   */
  public static long atLeast(long least, byte[] text, String error) {
    if (!Numbers.isLong(text) || Numbers.parseLong(text) < least) {
      throw new CommandException("ERR " + error);
    }
    return Numbers.parseLong(text);
  }

  /** As {@link #atLeast}, for a count from 1 to 2^31 - 1. */
  public static int positiveInt(byte[] text, String error) {
    long count = atLeast(1, text, error);
    if (count > Integer.MAX_VALUE) {
      throw new CommandException("ERR " + error);
    }
    return (int) count;
  }
}
