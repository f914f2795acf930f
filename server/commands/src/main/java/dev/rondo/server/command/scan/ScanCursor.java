package dev.rondo.server.command.scan;

import dev.rondo.server.command.CommandException;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanChunk;

/**
 * SCAN's cursor as text: an unsigned 64-bit decimal. Parsed as leniently as by Redis with C's
 * strtoul: there may be a sign (a minus negates), an empty text is 0, and a zero byte ends it.
 */
public final class ScanCursor {
  private static final long LAST = ScanChunk.cursorAt(Slots.COUNT - 1, -1);

  private ScanCursor() {}

  /**
   * Reads a cursor.
   *
   * @throws CommandException "ERR invalid cursor"
   */
  static long parse(byte[] text) {
    int end = 0;
    while (end < text.length && text[end] != 0) {
      end++;
    }
    if (end == 0) {
      return 0;
    }
    boolean negative = text[0] == '-';
    int first = negative || text[0] == '+' ? 1 : 0;
    if (first == end) {
      throw invalid();
    }
    long value = 0;
    for (int i = first; i < end; i++) {
      int digit = text[i] - '0';
      if (digit < 0 || digit > 9 || !hasRoom(value, digit)) {
        throw invalid();
      }
      value = value * 10 + digit;
    }
    return negative ? -value : value;
  }

  /** Whether a cursor points past the end of the ring, so that no keys remain. */
  public static boolean isBeyondEnd(long cursor) {
    return Long.compareUnsigned(cursor, LAST) > 0;
  }

  /** The text of a cursor. */
  static String text(long cursor) {
    return Long.toUnsignedString(cursor);
  }

  /** Whether {@code value * 10 + digit} fits 64 unsigned bits; -1 is the unsigned maximum. */
  private static boolean hasRoom(long value, int digit) {
    return Long.compareUnsigned(value, Long.divideUnsigned(-1L - digit, 10)) <= 0;
  }

  private static CommandException invalid() {
    return CommandException.refusal("ERR invalid cursor");
  }
}
