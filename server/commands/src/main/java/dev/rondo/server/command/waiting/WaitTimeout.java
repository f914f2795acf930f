package dev.rondo.server.command.waiting;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.redis.syntax.LongDouble;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.key.Key;
import java.math.BigInteger;
import java.util.List;

/** The timeout of a blocking command: seconds with a fraction, rounded up to milliseconds. */
public final class WaitTimeout {
  private static final BigInteger MAX_MILLIS = BigInteger.valueOf(Long.MAX_VALUE);

  private WaitTimeout() {}

  /**
   * Reads an argument.
   *
   * @return milliseconds; 0 forever
   * @throws CommandException when it is not a number, negative or too large
   */
  public static long millis(byte[] argument) {
    LongDouble seconds = LongDouble.parse(argument);
    if (seconds == null) {
      throw CommandException.refusal("ERR timeout is not a float or out of range");
    }
    BigInteger millis = seconds.ceilingOfProduct(1000);
    if (millis.signum() < 0) {
      throw CommandException.refusal("ERR timeout is negative");
    }
    if (millis.compareTo(MAX_MILLIS) > 0) {
      throw CommandException.refusal("ERR timeout is out of range");
    }
    return millis.longValueExact();
  }

  /** Reads a timeout that is given in whole milliseconds. */
  public static long wholeMillis(byte[] argument) {
    long millis = Numbers.parseLong(argument, "ERR timeout is not an integer or out of range");
    return Numbers.atLeast(0, millis, "ERR timeout is negative");
  }

  /**
   * Checks an argument.
   *
   * @throws CommandException as {@link #millis} does
   */
  public static void check(byte[] argument) {
    long _ = millis(argument);
  }

  /** Validates the timeout, which is the last argument, and returns the keys before it. */
  public static List<Key> keysBefore(Invocation call) {
    check(call.argument(call.argumentCount() - 1));
    return call.keys();
  }
}
