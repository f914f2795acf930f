package dev.rondo.server.command.hashes;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Invocation;
import dev.rondo.server.text.Numbers;
import dev.rondo.storage.entry.Entry;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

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

  private static final int TIME_AT = 2;
  private static final int CONDITION_AT = 3;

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
    long expireAt = time(call, TIME_AT, baseMillis, unitMillis);
    Condition condition = conditionAt(call, CONDITION_AT);
    int fieldsAt = condition == Condition.NONE ? CONDITION_AT : CONDITION_AT + 1;
    int end = call.argumentCount();
    if (condition == Condition.NONE && endsWithCondition(call)) {
      call.usesNewOption();
      condition = conditionAt(call, --end);
    }
    return new FieldExpiry(
        expireAt,
        condition,
        fields(call, fieldsAt, end, "ERR Parameter `numFields` should be greater than 0"));
  }

  private static Condition conditionAt(Invocation call, int at) {
    return switch (call.text(at).toUpperCase(Locale.ROOT)) {
      case "NX" -> Condition.NX;
      case "XX" -> Condition.XX;
      case "GT" -> Condition.GT;
      case "LT" -> Condition.LT;
      default -> Condition.NONE;
    };
  }

  /** Since Redis 8.4 the condition may follow the fields. Their count tells it from a field. */
  private static boolean endsWithCondition(Invocation call) {
    int last = call.argumentCount() - 1;
    int countAt = CONDITION_AT + 1;
    return conditionAt(call, last) != Condition.NONE
        && call.argumentIs(countAt, Integer.toString(last - countAt - 1));
  }

  /** The expiry that the argument at a position asks for, in milliseconds since 1970. */
  static long time(Invocation call, int at, long baseMillis, int unitMillis) {
    long time = Numbers.parseLong(call.argument(at));
    if (time < 0) {
      throw new CommandException("ERR invalid expire time, must be >= 0");
    }
    if (time > LATEST_MILLIS / unitMillis || time * unitMillis > LATEST_MILLIS - baseMillis) {
      throw CommandException.invalidExpire(call.spec().name());
    }
    return baseMillis + time * unitMillis;
  }

  /** Reads {@code FIELDS count field...}, which follows the key and ends the arguments. */
  static List<byte[]> fields(Invocation call) {
    return fields(call, 2, call.argumentCount(), "ERR Number of fields must be a positive integer");
  }

  private static List<byte[]> fields(Invocation call, int at, int end, String notPositive) {
    if (!call.argumentIs(at, "FIELDS")) {
      throw new CommandException(
          "ERR Mandatory argument FIELDS is missing or not at the right position");
    }
    byte[] count = call.argument(at + 1);
    if (!Numbers.isLong(count) || Numbers.parseLong(count) <= 0) {
      throw new CommandException(notPositive);
    }
    byte[][] arguments = call.arguments();
    if (Numbers.parseLong(count) != end - at - 2) {
      throw new CommandException(
          "ERR The `numfields` parameter must match the number of arguments");
    }
    return List.of(Arrays.copyOfRange(arguments, at + 2, end));
  }
}
