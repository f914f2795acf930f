package dev.rondo.server.command.bitmaps;

import dev.rondo.server.redis.syntax.InvalidValueException;
import dev.rondo.server.redis.syntax.Numbers;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

/**
 * A byte string seen as an array of bits: bit 0 is the highest bit of the first byte, and
 * everything beyond the end is zero. These are the commands GETBIT, SETBIT, BITCOUNT, BITPOS and
 * BITOP on plain values; a missing key is the empty array unless a method says otherwise.
 */
public final class BitOps {
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());

  private BitOps() {}

  /** What the indexes of a range count. */
  public enum Unit {
    BYTE,
    BIT
  }

  /** How BITOP combines its sources. NOT takes one source. */
  public enum Operator {
    AND,
    OR,
    XOR,
    NOT,
    /** The bits of the first source that no other has. */
    DIFF,
    /** The bits of the other sources that the first does not have. */
    DIFF1,
    /** The bits of the first source that another has, too. */
    ANDOR,
    /** The bits that exactly one source has. */
    ONE;

    /** Whether it compares the first source with the others, and so needs two. */
    public boolean singlesOutFirst() {
      return this == DIFF || this == DIFF1 || this == ANDOR;
    }
  }

  /**
   * Reads a bit offset, as SETBIT and GETBIT do.
   *
   * @param maxValueBytes longest value allowed ({@code proto-max-bulk-len}); the offset must lie
   *     inside it
   * @throws InvalidValueException "ERR bit offset is not an integer or out of range"
   */
  public static long parseOffset(byte[] text, long maxValueBytes) {
    if (!Numbers.isLong(text)) {
      throw new InvalidValueException(Bitfield.BAD_OFFSET);
    }
    return checkOffset(Numbers.parseLong(text), maxValueBytes);
  }

  static long checkOffset(long offset, long maxValueBytes) {
    if (offset < 0 || offset >> 3 >= maxValueBytes) {
      throw new InvalidValueException(Bitfield.BAD_OFFSET);
    }
    return offset;
  }

  /**
   * Reads the new bit SETBIT takes.
   *
   * @throws InvalidValueException "ERR bit is not an integer or out of range"
   */
  public static int parseBit(byte[] text) {
    if (text.length != 1 || (text[0] != '0' && text[0] != '1')) {
      throw new InvalidValueException("ERR bit is not an integer or out of range");
    }
    return text[0] - '0';
  }

  /**
   * Reads the bit BITPOS looks for.
   *
   * @throws InvalidValueException "ERR value is not an integer or out of range", or "ERR The bit
   *     argument must be 1 or 0."
   */
  public static int parseSoughtBit(byte[] text) {
    long bit = Numbers.parseLong(text);
    if (bit != 0 && bit != 1) {
      throw new InvalidValueException("ERR The bit argument must be 1 or 0.");
    }
    return (int) bit;
  }

  /** The bit at {@code offset}: 0 or 1. */
  public static int getBit(byte[] value, long offset) {
    long index = offset >> 3;
    return index < value.length ? value[(int) index] >> (7 - (offset & 7)) & 1 : 0;
  }

  /**
   * A copy of {@code value} with one bit changed, grown with zero bytes where the bit lies beyond
   * the end.
   *
   * @param offset checked by {@link #parseOffset}
   */
  public static byte[] setBit(byte[] value, long offset, int bit) {
    int index = Math.toIntExact(offset >> 3);
    byte[] changed = Arrays.copyOf(value, Math.max(value.length, index + 1));
    int mask = 0x80 >> (offset & 7);
    changed[index] = (byte) (bit == 0 ? changed[index] & ~mask : changed[index] | mask);
    return changed;
  }

  /** How many bits are set from the offset {@code from} up to, but without, a higher one. */
  static long count(byte[] value, long from, long to) {
    int firstByte = (int) (from >> 3);
    int lastByte = (int) ((to - 1) >> 3);
    int before = 0xff & ~maskFrom(from);
    int after = maskAfter(to - 1);
    return countBytes(value, firstByte, lastByte + 1)
        - Integer.bitCount(value[firstByte] & before)
        - Integer.bitCount(value[lastByte] & after);
  }

  /**
   * BITOP: combines the sources bit by bit. The result is as long as the longest; shorter ones
   * count as followed by zeros.
   *
   * @throws IllegalArgumentException for a number of sources that the operator does not take
   */
  public static byte[] combine(Operator operator, List<byte[]> sources) {
    if (sources.isEmpty() || (operator == Operator.NOT && sources.size() != 1)) {
      throw new IllegalArgumentException(operator + " of " + sources.size() + " sources");
    }
    int length = sources.stream().mapToInt(source -> source.length).max().getAsInt();
    byte[] result = Arrays.copyOf(sources.getFirst(), length);
    if (operator == Operator.NOT) {
      for (int i = 0; i < length; i++) {
        result[i] = (byte) ~result[i];
      }
    }
    List<byte[]> others = sources.subList(1, sources.size());
    if (operator.singlesOutFirst()) {
      combineInto(result, operator, Arrays.copyOf(combine(Operator.OR, others), length));
    } else if (operator == Operator.ONE) {
      keepSingleBits(result, others);
    } else {
      others.forEach(source -> combineInto(result, operator, source));
    }
    return result;
  }

  private static void keepSingleBits(byte[] result, List<byte[]> others) {
    byte[] repeated = new byte[result.length];
    for (byte[] source : others) {
      for (int i = 0; i < source.length; i++) {
        repeated[i] |= (byte) (result[i] & source[i]);
        result[i] |= source[i];
      }
    }
    combineInto(result, Operator.DIFF, repeated);
  }

  private static void combineInto(byte[] result, Operator operator, byte[] source) {
    int i = 0;
    for (; i + Long.BYTES <= source.length; i += Long.BYTES) {
      long mine = (long) LONGS.get(result, i);
      long theirs = (long) LONGS.get(source, i);
      LONGS.set(result, i, apply(operator, mine, theirs));
    }
    for (; i < source.length; i++) {
      result[i] = (byte) apply(operator, result[i], source[i]);
    }
    if (operator == Operator.AND) {
      Arrays.fill(result, source.length, result.length, (byte) 0);
    }
  }

  private static long apply(Operator operator, long mine, long theirs) {
    return switch (operator) {
      case AND, ANDOR -> mine & theirs;
      case OR -> mine | theirs;
      case XOR -> mine ^ theirs;
      case DIFF -> mine & ~theirs;
      case DIFF1 -> ~mine & theirs;
      case NOT, ONE -> throw new IllegalArgumentException(operator + " does not combine pairs");
    };
  }

  private static long countBytes(byte[] value, int from, int to) {
    long count = 0;
    int i = from;
    // four words in a step are three times as fast as the vector code that Java makes of one
    for (; i <= to - 4 * Long.BYTES; i += 4 * Long.BYTES) {
      count += countWord(value, i) + countWord(value, i + Long.BYTES);
      count += countWord(value, i + 2 * Long.BYTES) + countWord(value, i + 3 * Long.BYTES);
    }
    for (; i < to; i++) {
      count += Integer.bitCount(value[i] & 0xff);
    }
    return count;
  }

  private static int countWord(byte[] value, int index) {
    return Long.bitCount((long) LONGS.get(value, index));
  }

  /** The first offset in [from, to) whose bit equals {@code bit}, or -1. */
  static long find(byte[] value, int bit, long from, long to) {
    int skip = bit == 0 ? 0xff : 0;
    int index = (int) (from >> 3);
    int lastIndex = (int) ((to - 1) >> 3);
    int wanted = ((value[index] & 0xff) ^ skip) & maskFrom(from);
    while (wanted == 0 && index < lastIndex) {
      index = skipLongs(value, index + 1, lastIndex, skip);
      wanted = (value[index] & 0xff) ^ skip;
    }
    if (wanted == 0) {
      return -1;
    }
    long found = ((long) index << 3) + Integer.numberOfLeadingZeros(wanted) - 24;
    return found < to ? found : -1;
  }

  /** Skips whole longs that contain only {@code skip} bytes and end before {@code lastIndex}. */
  private static int skipLongs(byte[] value, int index, int lastIndex, int skip) {
    long skipped = skip == 0 ? 0 : -1L;
    int at = index;
    while (at + Long.BYTES <= lastIndex && (long) LONGS.get(value, at) == skipped) {
      at += Long.BYTES;
    }
    return at;
  }

  /** The bits of a byte from {@code offset} on. */
  private static int maskFrom(long offset) {
    return 0xff >> (offset & 7);
  }

  /** The bits of a byte after {@code offset}. */
  private static int maskAfter(long offset) {
    return 0x7f >> (offset & 7);
  }
}
