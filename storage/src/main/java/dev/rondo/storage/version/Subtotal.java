package dev.rondo.storage.version;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.Decimals;
import java.math.BigDecimal;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * What one lease has added to one counter up to a write: {@code cluster/REGIONS.md}, "Counters".
 *
 * @param actor of the lease
 * @param series names the increments since the actor last found no summand of its own. No other
 *     counter of the key has the same name
 * @param counter the ballot of the last increment
 */
public record Subtotal(long actor, long series, long counter, BigDecimal sum) {
  /** The actor of the sibling that has the parts of a counter. It is in no clock. */
  public static final long TALLY_ACTOR = ReservedIds.TALLY;

  /** More than any sum of values has, with their digits on both sides of the point. */
  private static final int MAX_DIGITS = 4 * Decimals.MAX_VALUE_DIGITS;

  /** Gives equal sums one form. */
  public Subtotal {
    sum = sum.stripTrailingZeros();
  }

  /** The last increment. A ballot is also its hybrid time. */
  public Dot dot() {
    return new Dot(actor, counter, counter);
  }

  /** Passes the numbers of its stored form: see {@code storage/FORMAT.md}, "Counters". */
  public void write(LongConsumer numbers) {
    numbers.accept(actor);
    numbers.accept(series);
    numbers.accept(counter);
    byte[] text = Decimals.format(sum);
    numbers.accept(text.length);
    for (byte character : text) {
      numbers.accept(character);
    }
  }

  /**
   * Reads what {@link #write} has passed.
   *
   * @throws StoreException CORRUPT if the numbers are not those of a subtotal
   */
  public static Subtotal read(LongSupplier numbers) {
    long actor = numbers.getAsLong();
    long series = numbers.getAsLong();
    long counter = numbers.getAsLong();
    long length = numbers.getAsLong();
    if (counter <= 0 || length <= 0 || length > MAX_DIGITS) {
      throw StoreException.corrupt("not a subtotal of a counter");
    }
    byte[] text = new byte[(int) length];
    for (int i = 0; i < text.length; i++) {
      text[i] = (byte) numbers.getAsLong();
    }
    BigDecimal sum = Decimals.parse(text, MAX_DIGITS);
    if (sum == null) {
      throw StoreException.corrupt("a subtotal of a counter is no number");
    }
    return new Subtotal(actor, series, counter, sum);
  }
}
