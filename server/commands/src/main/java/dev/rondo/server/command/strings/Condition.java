package dev.rondo.server.command.strings;

import com.dynatrace.hash4j.hashing.Hashing;
import dev.rondo.server.command.Bytes;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.redis.syntax.Arguments;
import dev.rondo.storage.entry.Entry;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a key must hold for a write to happen.
 *
 * @param operand the value or digest to compare with; empty if the kind compares nothing
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Condition(Kind kind, byte[] operand) {
  static final Condition ALWAYS = new Condition(Kind.ALWAYS, new byte[0]);
  static final Condition IF_ABSENT = new Condition(Kind.NX, new byte[0]);
  static final Condition IF_PRESENT = new Condition(Kind.XX, new byte[0]);

  private static final int DIGEST_CHARACTERS = 16;
  private static final List<Kind> COMPARISONS =
      List.of(Kind.IFEQ, Kind.IFNE, Kind.IFDEQ, Kind.IFDNE);

  /** The conditions, by their options. */
  enum Kind {
    ALWAYS,
    /** The key is missing. */
    NX,
    /** The key exists. */
    XX,
    /** The key has this value. */
    IFEQ,
    /** The key is missing, or has another value. */
    IFNE,
    /** The key has a value with this digest. */
    IFDEQ,
    /** The key is missing, or has a value with another digest. */
    IFDNE
  }

  /** Takes a comparison with its operand; null if none follows. */
  static @Nullable Condition comparison(Arguments in) {
    for (Kind kind : COMPARISONS) {
      if (in.take(kind.name(), 1)) {
        return new Condition(kind, in.next());
      }
    }
    return null;
  }

  /** What DIGEST answers for a value. */
  static String digestOf(byte[] value) {
    return HexFormat.of().toHexDigits(Hashing.xxh3_64().hashBytesToLong(value));
  }

  /** Whether it needs the key's value. */
  boolean compares() {
    return COMPARISONS.contains(kind);
  }

  /** Whether this may follow an earlier option: a condition may be repeated, but not changed. */
  boolean mayFollow(Condition earlier) {
    return earlier.kind == Kind.ALWAYS || earlier.kind == kind;
  }

  /**
   * Tests an entry.
   *
   * @throws CommandException if a comparison meets another type, or a digest has the wrong length
   */
  boolean holds(@Nullable Entry current) {
    return switch (kind) {
      case ALWAYS -> true;
      case NX -> current == null;
      case XX -> current != null;
      case IFEQ -> hasValue(current);
      case IFNE -> !hasValue(current);
      case IFDEQ -> hasDigest(current);
      case IFDNE -> !hasDigest(current);
    };
  }

  private boolean hasValue(@Nullable Entry current) {
    return Strings.lengthOf(current) == operand.length
        && Arrays.equals(Strings.valueOrNull(current), operand);
  }

  private boolean hasDigest(@Nullable Entry current) {
    byte[] value = Strings.valueOrNull(current);
    if (value == null) {
      return false;
    }
    if (operand.length != DIGEST_CHARACTERS) {
      throw CommandException.refusal("ERR must be exactly 16 hexadecimal characters");
    }
    return digestOf(value).equalsIgnoreCase(Bytes.text(operand));
  }
}
