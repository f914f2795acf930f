package dev.rondo.server.command.strings;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.entry.Entry;
import org.jspecify.annotations.Nullable;

/**
 * A time to live or a deadline as a client wrote it: EX, PX, EXAT or PXAT with a number. The number
 * is read late, by {@link #atMillis}, because some commands check the key before they report an
 * invalid number.
 */
final class Expiry {
  /** What the number means. */
  enum Kind {
    /** Seconds from now. */
    EX(1_000, true),
    /** Milliseconds from now. */
    PX(1, true),
    /** Seconds since 1970. */
    EXAT(1_000, false),
    /** Milliseconds since 1970. */
    PXAT(1, false);

    private static final Kind[] ALL = values();

    private final long unitMillis;
    private final boolean relative;

    Kind(long unitMillis, boolean relative) {
      this.unitMillis = unitMillis;
      this.relative = relative;
    }
  }

  private final Kind kind;
  private final byte[] number;

  /**
   * @param kind what the number means
   * @param number its text
   */
  Expiry(Kind kind, byte[] number) {
    this.kind = kind;
    this.number = number;
  }

  /**
   * Parses the next option and the number after it.
   *
   * @param earlier the result of an earlier option: the same kind may be repeated, another kind is
   *     an error
   * @throws CommandException "ERR syntax error" when there is no such option
   */
  static Expiry parse(Arguments in, @Nullable Expiry earlier) {
    Kind kind = in.take(Kind.ALL);
    if (kind == null || (earlier != null && earlier.kind != kind)) {
      throw CommandException.syntaxError();
    }
    return new Expiry(kind, in.next());
  }

  /**
   * The last millisecond since 1970 at which the value is alive; may be in the past.
   *
   * @param command the name an error mentions
   * @throws CommandException when the number is zero, negative, or gives a time beyond 64 bits
   * @throws dev.rondo.server.redis.syntax.InvalidValueException when it is not an integer
   */
  long atMillis(long nowMillis, String command) {
    long count = Numbers.parseLong(number);
    long origin = kind.relative ? nowMillis : 0;
    if (count <= 0 || count > (Long.MAX_VALUE - origin) / kind.unitMillis) {
      throw CommandException.invalidExpire(command);
    }
    // The maximum value is reserved for "no expiry".
    return Math.min(origin + count * kind.unitMillis, Entry.NO_EXPIRY - 1);
  }

  /** Whether this is an absolute time that has passed, so that the key is deleted immediately. */
  boolean isOver(long atMillis, long nowMillis) {
    return !kind.relative && atMillis <= nowMillis;
  }
}
