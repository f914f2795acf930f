package dev.rondo.server.redis.syntax;

import static dev.rondo.server.redis.syntax.InvalidValueException.NOT_AN_INTEGER;
import static dev.rondo.server.redis.syntax.InvalidValueException.NOT_A_FLOAT;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/**
 * Numbers written as text in arguments and values.
 *
 * <p>An integer has exactly one spelling: no sign but a leading minus, no leading zero, no {@code
 * -0}, no space, and it fits 64 signed bits. So a value is an integer exactly when writing the
 * integer gives the value's bytes again.
 */
public final class Numbers {
  private static final String NOT_NEGATABLE =
      "ERR value is out of range, value must between " + -Long.MAX_VALUE + " and " + Long.MAX_VALUE;
  private static final int MAX_LONG_DIGITS = 19;
  private static final byte[] HIGHEST = ascii("9223372036854775807");
  private static final byte[] LOWEST = ascii("9223372036854775808");

  /** Integers up to this magnitude are exactly representable as doubles. */
  private static final long MAX_EXACT_DOUBLE = 1L << 53;

  private Numbers() {}

  /** Whether {@code text} is an integer in its one accepted spelling. */
  public static boolean isLong(byte[] text) {
    boolean negative = text.length > 0 && text[0] == '-';
    int first = negative ? 1 : 0;
    int digits = text.length - first;
    if (digits == 0 || digits > MAX_LONG_DIGITS) {
      return false;
    }
    if (text[first] == '0') {
      return text.length == 1;
    }
    for (int i = first; i < text.length; i++) {
      if (text[i] < '0' || text[i] > '9') {
        return false;
      }
    }
    return digits < MAX_LONG_DIGITS
        || Arrays.compare(text, first, text.length, negative ? LOWEST : HIGHEST, 0, digits) <= 0;
  }

  /**
   * The integer {@code text} spells.
   *
   * @throws InvalidValueException "ERR value is not an integer or out of range" when {@link
   *     #isLong} is false
   */
  public static long parseLong(byte[] text) {
    if (!isLong(text)) {
      throw new InvalidValueException(NOT_AN_INTEGER);
    }
    boolean negative = text[0] == '-';
    // Counts downwards, because the lowest long has no positive counterpart.
    long value = 0;
    for (int i = negative ? 1 : 0; i < text.length; i++) {
      value = value * 10 - (text[i] - '0');
    }
    return negative ? value : -value;
  }

  /** As {@link #parseLong(byte[])}, with another error. */
  public static long parseLong(byte[] text, String error) {
    if (!isLong(text)) {
      throw new InvalidValueException(error);
    }
    return parseLong(text);
  }

  /** An integer from {@code least} on; any other text gets the error. */
  public static long parseAtLeast(long least, byte[] text, String error) {
    return atLeast(least, parseLong(text, error), error);
  }

  /** An integer from {@code least} to {@code most}; any other text gets the error. */
  public static int parseWithin(int least, int most, byte[] text, String error) {
    return within(least, most, parseLong(text, error), error);
  }

  /** A number of elements, from 0 on. */
  public static long parseCount(byte[] text) {
    return parseAtLeast(0, text, "ERR value is out of range, must be positive");
  }

  /** An integer that can be negated. */
  public static long parseNegatable(byte[] text) {
    return atLeast(-Long.MAX_VALUE, parseLong(text), NOT_NEGATABLE);
  }

  /** Returns a number, or refuses it with the error if it is too low. */
  public static long atLeast(long least, long number, String error) {
    if (number < least) {
      throw new InvalidValueException(error);
    }
    return number;
  }

  /** Returns a number, or refuses it with the error if it is outside the bounds. */
  public static int within(int least, int most, long number, String error) {
    if (number < least || number > most) {
      throw new InvalidValueException(error);
    }
    return (int) number;
  }

  /** The accepted spelling of {@code value}, in a new array. */
  public static byte[] toBytes(long value) {
    if (value == Long.MIN_VALUE) {
      return ascii(Long.toString(value));
    }
    long rest = Math.abs(value);
    int length = digits(rest) + (value < 0 ? 1 : 0);
    byte[] text = new byte[length];
    int at = length;
    do {
      long tenth = rest / 10;
      text[--at] = (byte) ('0' + (rest - tenth * 10));
      rest = tenth;
    } while (rest != 0);
    if (value < 0) {
      text[0] = '-';
    }
    return text;
  }

  /**
   * Parses a double as Redis does for scores and timeouts: everything that C's strtod accepts as a
   * whole (decimal or hexadecimal, {@code inf} and {@code infinity} in any case), except leading
   * space, NaN, and finite numbers that are too large or too small for a double.
   *
   * @throws InvalidValueException "ERR value is not a valid float"
   */
  public static double parseDouble(byte[] text) {
    return parseDouble(text, NOT_A_FLOAT);
  }

  /** As {@link #parseDouble(byte[])}, with another error. */
  public static double parseDouble(byte[] text, String error) {
    double plain = plainDecimal(text);
    if (!Double.isNaN(plain)) {
      return plain;
    }
    FloatText parsed = FloatText.parse(text);
    if (parsed == null || parsed.isNan()) {
      throw new InvalidValueException(error);
    }
    double value = parsed.toDouble();
    if (isOutOfRange(parsed, value)) {
      throw new InvalidValueException(error);
    }
    return value;
  }

  /**
   * Parses a bound of a score range, as plain strtod does. Unlike {@link #parseDouble}, it skips
   * leading space, reads empty text as 0, stops at a zero byte, and turns overflow into infinity
   * and underflow into zero.
   *
   * @return the double, or nothing if the text is not a number
   */
  public static OptionalDouble parseDoubleLeniently(byte[] text) {
    return parseCString(text, true);
  }

  /**
   * Parses a sort key of SORT: as {@link #parseDoubleLeniently}, but rejects overflow and
   * underflow.
   *
   * @return the double, or nothing if the text is not a number
   */
  public static OptionalDouble parseWeight(byte[] text) {
    return parseCString(text, false);
  }

  /**
   * The value of a few digits with an optional minus and point, as nearly all scores are; NaN for
   * any other text. Both sides of the division are exact, so its result is correctly rounded.
   */
  private static double plainDecimal(byte[] text) {
    boolean negative = text.length > 0 && text[0] == '-';
    long value = 0;
    int digits = 0;
    int beforePoint = -1;
    for (int i = negative ? 1 : 0; i < text.length; i++) {
      if (text[i] == '.' && beforePoint < 0) {
        beforePoint = digits;
      } else if (text[i] < '0' || text[i] > '9' || ++digits >= MAX_LONG_DIGITS) {
        return Double.NaN;
      } else {
        value = 10 * value + (text[i] - '0');
      }
    }
    double magnitude =
        beforePoint < 0 ? value : (double) value / Math.powExact(10L, digits - beforePoint);
    return digits == 0 || value > MAX_EXACT_DOUBLE ? Double.NaN : negative ? -magnitude : magnitude;
  }

  private static OptionalDouble parseCString(byte[] text, boolean mayBeOutOfRange) {
    double plain = plainDecimal(text);
    if (!Double.isNaN(plain)) {
      return OptionalDouble.of(plain);
    }
    int from = 0;
    while (from < text.length && isSpace(text[from])) {
      from++;
    }
    int to = from;
    while (to < text.length && text[to] != 0) {
      to++;
    }
    if (to == 0) {
      return OptionalDouble.of(0);
    }
    FloatText parsed = FloatText.parse(Arrays.copyOfRange(text, from, to));
    if (parsed == null || parsed.isNan()) {
      return OptionalDouble.empty();
    }
    double value = parsed.toDouble();
    boolean isInaccurate = isOutOfRange(parsed, value) || isSubnormal(value);
    return mayBeOutOfRange || !isInaccurate ? OptionalDouble.of(value) : OptionalDouble.empty();
  }

  /** Whether a double is subnormal, for which strtod reports a range error. */
  private static boolean isSubnormal(double value) {
    return value != 0 && Math.abs(value) < Double.MIN_NORMAL;
  }

  /** Whether parsing overflowed to infinity or underflowed to zero. */
  private static boolean isOutOfRange(FloatText parsed, double value) {
    return Double.isInfinite(value) != parsed.isInfinite() || (value == 0) != parsed.isZero();
  }

  /** Whether C's {@code isspace} accepts a character. */
  public static boolean isSpace(byte b) {
    return b == ' ' || (b >= '\t' && b <= '\r');
  }

  /**
   * The text that INCRBYFLOAT stores, calculated with {@link LongDouble}.
   *
   * @param current the value's present text, or null where there is none, which counts as zero
   * @throws InvalidValueException "ERR value is not a valid float", or "ERR increment would produce
   *     NaN or Infinity"
   */
  public static byte[] incrementByFloat(byte @Nullable [] current, byte[] increment) {
    LongDouble start = current == null ? LongDouble.ZERO : LongDouble.parse(current);
    LongDouble step = LongDouble.parse(increment);
    if (start == null || step == null) {
      throw new InvalidValueException(NOT_A_FLOAT);
    }
    LongDouble sum = start.plus(step);
    if (!sum.isFinite()) {
      throw new InvalidValueException("ERR increment would produce NaN or Infinity");
    }
    return sum.toBytes();
  }

  private static int digits(long magnitude) {
    int digits = 1;
    for (long power = 10; digits < 19 && magnitude >= power; power *= 10) {
      digits++;
    }
    return digits;
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
