package dev.rondo.server.command.hashes;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.entry.Entry;
import java.util.List;

/**
 * The arguments of HEXPIRE and its variants after the key: a time, a condition, and {@code FIELDS
 * count field...} (Redis command page HEXPIRE).
 *
 * @param expireAtMillis the last millisecond since 1970 at which the fields exist
 * @param condition the condition on a field's current expiry
 * @param fields the fields, including duplicates
 */
record FieldExpiry(long expireAtMillis, Condition condition, List<byte[]> fields) {
  /** The latest expiry a field may have: Redis keeps two of 48 bits for later use. */
  static final long LATEST_MILLIS = (1L << 46) - 1;

  private static final int COUNT_AT = 4;
  private static final Condition[] CONDITIONS = {
    Condition.NX, Condition.XX, Condition.GT, Condition.LT
  };

  /** The condition on a field's current expiry. No expiry counts as infinitely late. */
  enum Condition {
    NONE,
    NX,
    XX,
    GT,
    LT;

    boolean allows(long presentMillis, long newMillis) {
      return switch (this) {
        case NONE -> true;
        case NX -> presentMillis == Entry.NO_EXPIRY;
        case XX -> presentMillis != Entry.NO_EXPIRY;
        case GT -> newMillis > presentMillis;
        case LT -> newMillis < presentMillis;
      };
    }
  }

  /**
   * Reads the arguments of a call.
   *
   * @param baseMillis the origin of the time argument
   * @param unitMillis its unit: 1 or 1000
   */
  static FieldExpiry parse(Invocation call, long baseMillis, int unitMillis) {
    Arguments in = new Arguments(call.arguments(), 2);
    long expireAt = time(call, in, baseMillis, unitMillis);
    Condition condition = in.take(CONDITIONS);
    int following = 0;
    if (condition == null) {
      condition = conditionAtEnd(call);
      following = condition == Condition.NONE ? 0 : 1;
    }
    return new FieldExpiry(
        expireAt,
        condition,
        fields(in, following, "ERR Parameter `numFields` should be greater than 0"));
  }

  /** Since Redis 8.4 the condition may follow the fields. Their count tells it from a field. */
  private static Condition conditionAtEnd(Invocation call) {
    int last = call.argumentCount() - 1;
    Condition condition = new Arguments(call.arguments(), last).take(CONDITIONS);
    if (condition == null || !call.argumentIs(COUNT_AT, Integer.toString(last - COUNT_AT - 1))) {
      return Condition.NONE;
    }
    return condition;
  }

  /** The expiry that the next argument asks for, in milliseconds since 1970. */
  static long time(Invocation call, Arguments in, long baseMillis, int unitMillis) {
    long time = Numbers.atLeast(0, in.nextLong(), "ERR invalid expire time, must be >= 0");
    if (time > LATEST_MILLIS / unitMillis || time * unitMillis > LATEST_MILLIS - baseMillis) {
      throw CommandException.invalidExpire(call.spec().name());
    }
    return baseMillis + time * unitMillis;
  }

  /** Reads {@code FIELDS count field...}, which follows the key and ends the arguments. */
  static List<byte[]> fields(Invocation call) {
    return fields(
        new Arguments(call.arguments(), 2), 0, "ERR Number of fields must be a positive integer");
  }

  private static List<byte[]> fields(Arguments in, int following, String notPositive) {
    if (!in.take("FIELDS")) {
      throw CommandException.refusal(
          "ERR Mandatory argument FIELDS is missing or not at the right position");
    }
    long count = Numbers.parseAtLeast(1, in.next(), notPositive);
    if (count != in.remaining() - following) {
      throw CommandException.refusal(
          "ERR The `numfields` parameter must match the number of arguments");
    }
    return in.next(count);
  }
}
