package dev.rondo.storage.bytes;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The text of the numbers that counters add. They are exact, so sums are equal in any order. */
public final class Decimals {
  /** The longest number that Redis increments. */
  public static final int MAX_VALUE_DIGITS = 5 << 10;

  private Decimals() {}

  /**
   * The number in a text; null if it is no decimal number.
   *
   * @param maxDigits limits the length of the text, and its exponent
   */
  public static @Nullable BigDecimal parse(byte[] text, int maxDigits) {
    if (text.length > maxDigits) {
      return null;
    }
    try {
      BigDecimal number = new BigDecimal(new String(text, StandardCharsets.ISO_8859_1));
      return Math.abs((long) number.scale()) <= maxDigits ? number : null;
    } catch (NumberFormatException notDecimal) {
      return null;
    }
  }

  /** The text that INCR and INCRBYFLOAT give a number. */
  public static byte[] format(BigDecimal number) {
    return number.stripTrailingZeros().toPlainString().getBytes(StandardCharsets.ISO_8859_1);
  }
}
