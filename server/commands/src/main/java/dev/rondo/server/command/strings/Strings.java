package dev.rondo.server.command.strings;

import dev.rondo.resp.ReplyWriter;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.TypeChecks;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** What the commands on strings and bitmaps have in common. */
public final class Strings {
  private static final byte[] EMPTY = {};

  private Strings() {}

  /**
   * The bytes of the string an entry holds, not to be changed; null for no entry.
   *
   * @throws CommandException WRONGTYPE when it holds something else
   */
  public static byte @Nullable [] valueOrNull(@Nullable Entry entry) {
    if (entry == null) {
      return null;
    }
    TypeChecks.requireType(entry, DataType.STRING);
    return entry.stringValue();
  }

  /**
   * As {@link #valueOrNull}, with an empty string for no entry: for commands that treat a missing
   * key as an empty string.
   */
  public static byte[] valueOrEmpty(@Nullable Entry entry) {
    byte[] value = valueOrNull(entry);
    return value == null ? EMPTY : value;
  }

  /**
   * The length of the string an entry holds, 0 for no entry; does not read the string.
   *
   * @throws CommandException WRONGTYPE when it holds something else
   */
  public static long lengthOf(@Nullable Entry entry) {
    if (entry == null) {
      return 0;
    }
    TypeChecks.requireType(entry, DataType.STRING);
    return entry.stringLength();
  }

  /**
   * Reads only the bytes in {@code [from, to)}, clamped to the string's length.
   *
   * @throws CommandException WRONGTYPE when the entry holds something else
   */
  public static byte[] range(@Nullable Entry entry, long from, long to) {
    long end = Math.min(to, lengthOf(entry));
    return entry == null || from >= end ? EMPTY : entry.stringRange(from, end);
  }

  /** As {@link #valueOrNull}: the value as the result of an update. */
  static Optional<byte[]> value(@Nullable Entry entry) {
    return Optional.ofNullable(valueOrNull(entry));
  }

  /** Writes a string, or nil. */
  static void writeBulk(Optional<byte[]> value, ReplyWriter out) {
    writeBulk(value.orElse(null), out);
  }

  /** Writes a string, or nil. */
  static void writeBulk(byte @Nullable [] value, ReplyWriter out) {
    if (value == null) {
      out.nil();
    } else {
      out.bulk(value);
    }
  }
}
