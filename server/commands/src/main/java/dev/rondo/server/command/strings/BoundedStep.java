package dev.rondo.server.command.strings;

import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Events;
import dev.rondo.server.redis.syntax.LongDouble;
import dev.rondo.server.redis.syntax.Numbers;
import java.math.BigInteger;
import org.jspecify.annotations.Nullable;

/** The arithmetic of INCREX: an increment whose result must stay between two bounds. */
sealed interface BoundedStep {
  /**
   * The outcome of a step, as text.
   *
   * @param isTaken false if a bound refused the step; the value is the old one then
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Outcome(boolean isTaken, byte[] value, byte[] added) {}

  /**
   * Takes the step.
   *
   * @param stored the key's value; null counts as 0
   * @param saturates whether a result beyond a bound becomes that bound, instead of being refused
   */
  Outcome from(byte @Nullable [] stored, boolean saturates);

  /** This increment with bounds; null stands for the end of the type's range. */
  BoundedStep between(byte @Nullable [] lowest, byte @Nullable [] highest);

  /** Writes a number of an outcome. */
  void write(byte[] number, ReplyWriter out);

  /** The notification of a step that was taken. */
  KeyEvent event();

  private static void requireOrder(boolean isOrdered) {
    if (!isOrdered) {
      throw CommandException.refusal("ERR LBOUND can't be greater than UBOUND");
    }
  }

  /** BYINT. */
  record OfIntegers(long increment, long lowest, long highest) implements BoundedStep {
    static final OfIntegers ONE = new OfIntegers(1, Long.MIN_VALUE, Long.MAX_VALUE);

    static OfIntegers by(byte[] increment) {
      return new OfIntegers(parse(increment, "Increment"), Long.MIN_VALUE, Long.MAX_VALUE);
    }

    private static long parse(byte[] text, String what) {
      return Numbers.parseLong(text, "ERR " + what + " is not an integer or out of range");
    }

    @Override
    public BoundedStep between(byte @Nullable [] from, byte @Nullable [] to) {
      long low = from == null ? lowest : parse(from, "LBOUND");
      long high = to == null ? highest : parse(to, "UBOUND");
      requireOrder(low <= high);
      return new OfIntegers(increment, low, high);
    }

    @Override
    public Outcome from(byte @Nullable [] stored, boolean saturates) {
      long old = stored == null ? 0 : Numbers.parseLong(stored);
      BigInteger start = BigInteger.valueOf(old);
      BigInteger sum = start.add(BigInteger.valueOf(increment));
      BigInteger bounded = sum.max(BigInteger.valueOf(lowest)).min(BigInteger.valueOf(highest));
      if (!saturates && !bounded.equals(sum)) {
        return new Outcome(false, Numbers.toBytes(old), Numbers.toBytes(0));
      }
      BigInteger added = bounded.subtract(start);
      if (added.bitLength() >= Long.SIZE) {
        throw CommandException.refusal("ERR applied increment would overflow");
      }
      return new Outcome(
          true, Numbers.toBytes(bounded.longValue()), Numbers.toBytes(added.longValue()));
    }

    @Override
    public void write(byte[] number, ReplyWriter out) {
      out.integer(Numbers.parseLong(number));
    }

    @Override
    public KeyEvent event() {
      return Events.INCRBY;
    }
  }

  /** BYFLOAT, with the precision of INCRBYFLOAT. */
  record OfFloats(LongDouble increment, LongDouble lowest, LongDouble highest)
      implements BoundedStep {
    static OfFloats by(byte[] text) {
      LongDouble increment = finite(parse(text, "Increment"), "BYFLOAT increment cannot");
      return new OfFloats(increment, LongDouble.MAX.negate(), LongDouble.MAX);
    }

    private static LongDouble parse(byte[] text, String what) {
      LongDouble number = LongDouble.parse(text);
      if (number == null) {
        throw CommandException.refusal("ERR " + what + " is not a valid float");
      }
      return number;
    }

    private static LongDouble finite(LongDouble number, String subject) {
      if (!number.isFinite()) {
        throw CommandException.refusal("ERR " + subject + " be Infinity");
      }
      return number;
    }

    @Override
    public BoundedStep between(byte @Nullable [] from, byte @Nullable [] to) {
      LongDouble low = from == null ? lowest : parse(from, "LBOUND");
      LongDouble high = to == null ? highest : parse(to, "UBOUND");
      requireOrder(!high.isBelow(low));
      return new OfFloats(increment, low, high);
    }

    @Override
    public Outcome from(byte @Nullable [] stored, boolean saturates) {
      LongDouble old =
          stored == null ? LongDouble.ZERO : finite(parse(stored, "value"), "value cannot");
      LongDouble sum = old.plus(increment);
      boolean isAbove = highest.isBelow(sum);
      if (isAbove || sum.isBelow(lowest) || !sum.isFinite()) {
        if (!saturates) {
          return new Outcome(false, old.toBytes(), Numbers.toBytes(0));
        }
        sum = isAbove ? highest : lowest;
      }
      LongDouble added = finite(sum.plus(old.negate()), "applied increment would");
      return new Outcome(true, sum.toBytes(), added.toBytes());
    }

    @Override
    public void write(byte[] number, ReplyWriter out) {
      out.real(Bytes.text(number));
    }

    @Override
    public KeyEvent event() {
      return Events.INCRBYFLOAT;
    }
  }
}
