package dev.rondo.server.command.geo;

import java.math.BigDecimal;
import java.math.RoundingMode;

/** Numbers with a fixed number of digits after the point, as C's printf writes them. */
final class FixedPoint {
  /** The number of decimal places for degrees, as printed from a C long double. */
  private static final int DEGREE_DIGITS = 17;

  private FixedPoint() {}

  /** Formats a finite number with exactly {@code digits} decimal places, like {@code %.4f}. */
  static String format(double number, int digits) {
    double scaled = number * Math.powExact(10L, digits);
    // the product is inexact, which matters only next to a tie
    boolean isClear = Math.abs(scaled - Math.rint(scaled)) < 0.5 - Math.ulp(scaled);
    BigDecimal rounded =
        isClear
            ? BigDecimal.valueOf(Math.round(scaled), digits)
            : new BigDecimal(number).setScale(digits, RoundingMode.HALF_EVEN);
    String text = rounded.toPlainString();
    // BigDecimal has no negative zero; C keeps the sign even if the number rounds to zero.
    boolean lostSign = Double.doubleToRawLongBits(number) < 0 && !text.startsWith("-");
    return lostSign ? "-" + text : text;
  }

  /** Formats degrees for GEOPOS: 17 decimal places, without trailing zeros. */
  static String degrees(double degrees) {
    BigDecimal rounded = new BigDecimal(degrees).setScale(DEGREE_DIGITS, RoundingMode.HALF_EVEN);
    return rounded.signum() == 0 ? "0" : rounded.stripTrailingZeros().toPlainString();
  }
}
