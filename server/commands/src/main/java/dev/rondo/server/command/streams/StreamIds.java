package dev.rondo.server.command.streams;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.stream.StreamId;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Ids of stream entries as arguments, read as leniently as Redis reads them. */
final class StreamIds {
  private static final int MAX_CHARACTERS = 127;
  private static final byte[] LOWEST = {'-'};
  private static final byte[] HIGHEST = {'+'};

  /**
   * An id whose sequence number may be left to the server.
   *
   * @param id the id, with sequence number 0 if none is given
   * @param hasSequence whether the sequence number is given
   */
  record Partial(StreamId id, boolean hasSequence) {}

  private StreamIds() {}

  /**
   * Reads {@code millis} or {@code millis-sequence}.
   *
   * @throws CommandException when it is neither
   */
  static StreamId parse(byte[] text) {
    return parse(text, 0);
  }

  /** As {@link #parse(byte[])}, with a default for a missing sequence number. */
  static StreamId parse(byte[] text, long missingSequence) {
    StreamId id = parseOrNull(text, missingSequence);
    if (id == null) {
      throw invalid();
    }
    return id;
  }

  /** As {@link #parse(byte[])}, or {@code millis-*}. */
  static Partial parsePartial(byte[] text) {
    int length = text.length;
    boolean open = length > 2 && text[length - 1] == '*' && indexOfDash(text) == length - 2;
    return open
        ? new Partial(parse(Arrays.copyOf(text, length - 2)), false)
        : new Partial(parse(text), true);
  }

  /** Parses an id; null if it is invalid. */
  static @Nullable StreamId parseOrNull(byte[] text, long missingSequence) {
    if (text.length > MAX_CHARACTERS) {
      return null;
    }
    byte[] characters = untilZero(text);
    int dash = indexOfDash(characters);
    Long millis = number(dash < 0 ? characters : Arrays.copyOf(characters, dash));
    Long sequence =
        dash < 0
            ? Long.valueOf(missingSequence)
            : number(Arrays.copyOfRange(characters, dash + 1, characters.length));
    return millis == null || sequence == null ? null : new StreamId(millis, sequence);
  }

  /**
   * Parses the start of a range: {@code -}, {@code +}, or an id, prefixed with {@code (} if
   * exclusive.
   */
  static StreamId start(byte[] text) {
    if (!isExclusive(text)) {
      return edge(text, 0);
    }
    StreamId next = parse(withoutFirst(text), 0).nextOrNull();
    if (next == null) {
      throw CommandException.refusal("ERR invalid start ID for the interval");
    }
    return next;
  }

  /** As {@link #start}, for the end of a range. */
  static StreamId end(byte[] text) {
    if (!isExclusive(text)) {
      return edge(text, -1);
    }
    StreamId previous = parse(withoutFirst(text), -1).previousOrNull();
    if (previous == null) {
      throw CommandException.refusal("ERR invalid end ID for the interval");
    }
    return previous;
  }

  /** As {@link #parse(byte[])}, or {@code -} or {@code +} for the lowest and the highest. */
  static StreamId parseOrEdge(byte[] text) {
    return edge(text, 0);
  }

  private static StreamId edge(byte[] text, long missingSequence) {
    if (Arrays.equals(text, LOWEST)) {
      return StreamId.MIN;
    }
    return Arrays.equals(text, HIGHEST) ? StreamId.MAX : parse(text, missingSequence);
  }

  private static boolean isExclusive(byte[] text) {
    return text.length > 1 && text[0] == '(';
  }

  private static byte[] withoutFirst(byte[] text) {
    return Arrays.copyOfRange(text, 1, text.length);
  }

  private static CommandException invalid() {
    return CommandException.refusal("ERR Invalid stream ID specified as stream command argument");
  }

  private static int indexOfDash(byte[] text) {
    for (int i = 0; i < text.length; i++) {
      if (text[i] == '-') {
        return i;
      }
    }
    return -1;
  }

  /** Redis reads these as C strings, which end at a zero byte. */
  private static byte[] untilZero(byte[] text) {
    for (int i = 0; i < text.length; i++) {
      if (text[i] == 0) {
        return Arrays.copyOf(text, i);
      }
    }
    return text;
  }

  /**
   * Parses an unsigned number as Redis does: a plain non-negative number, or anything that C's
   * {@code strtoull} accepts, including leading whitespace, a sign and leading zeros.
   */
  private static @Nullable Long number(byte[] text) {
    if (Numbers.isLong(text)) {
      long value = Numbers.parseLong(text);
      return value < 0 ? null : value;
    }
    int at = 0;
    while (at < text.length && Numbers.isSpace(text[at])) {
      at++;
    }
    boolean negative = at < text.length && text[at] == '-';
    if (negative || (at < text.length && text[at] == '+')) {
      at++;
    }
    if (at == text.length) {
      return null;
    }
    long value = 0;
    for (; at < text.length; at++) {
      int digit = text[at] - '0';
      if (digit < 0 || digit > 9 || isTooLarge(value, digit)) {
        return null;
      }
      value = value * 10 + digit;
    }
    return negative ? -value : value;
  }

  private static boolean isTooLarge(long value, int nextDigit) {
    return Long.compareUnsigned(value, Long.divideUnsigned(-1L - nextDigit, 10)) > 0;
  }
}
