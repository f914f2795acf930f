package dev.rondo.storage.bytes;

import dev.rondo.storage.StoreException;

/**
 * Unsigned numbers of 1 to 10 bytes, seven bits in each, the lowest first; the top bit says that
 * more bytes follow. Each number has one form only: no needless zero bytes at the end.
 */
public final class Varint {
  private static final int MAX_BYTES = 10;

  // Times and positions are long numbers, so eight bytes are written and read at once.
  private static final int LONG_BITS = 7 * Long.BYTES;
  private static final long CONTINUE_BITS = 0x8080808080808080L;

  private Varint() {}

  /** How many bytes a number takes. */
  public static int sizeOf(long value) {
    return value == 0 ? 1 : (70 - Long.numberOfLeadingZeros(value)) / 7;
  }

  /** Writes a number, taken as unsigned. It may overwrite what follows, up to the limit. */
  public static void write(long value, ByteCursor into) {
    if ((value & ~0x7FL) == 0) {
      into.put((byte) value);
    } else {
      writeSeveral(value, into);
    }
  }

  private static void writeSeveral(long value, ByteCursor into) {
    long rest = value;
    if (rest >>> LONG_BITS != 0) {
      into.putLong(Long.reverseBytes(spread(rest) | CONTINUE_BITS));
      rest >>>= LONG_BITS;
    }
    int length = sizeOf(rest);
    long continued = CONTINUE_BITS & ((1L << ((length - 1) * Byte.SIZE)) - 1);
    into.putFirstBytes(Long.reverseBytes(spread(rest) | continued), length);
  }

  /** Gives each of eight bytes seven of the lowest bits: the reverse of {@link #valueOf}. */
  private static long spread(long value) {
    long bits = (value & 0x000000000FFFFFFFL) | (value & 0x00FFFFFFF0000000L) << 4;
    bits = (bits & 0x00003FFF00003FFFL) | (bits & 0x0FFFC0000FFFC000L) << 2;
    return (bits & 0x007F007F007F007FL) | (bits & 0x3F803F803F803F80L) << 1;
  }

  /**
   * Reads a number.
   *
   * @throws StoreException of kind CORRUPT when it is malformed
   * @throws java.nio.BufferUnderflowException when the bytes end within it
   */
  public static long read(ByteCursor from) {
    byte first = from.get();
    return first >= 0 ? first : readSeveral(first, from);
  }

  private static long readSeveral(byte first, ByteCursor from) {
    int at = from.position() - 1;
    long word = from.remaining() < Long.BYTES - 1 ? -1 : Long.reverseBytes(from.getLong(at));
    long ends = ~word & CONTINUE_BITS;
    if (ends == 0) {
      return from.remaining() < Long.BYTES - 1
          ? readRest(first & 0x7F, 1, from)
          : readRest(valueOf(word), Long.BYTES, from.position(at + Long.BYTES));
    }
    // no branch depends on the length, which the CPU cannot predict
    int lastByte = Long.numberOfTrailingZeros(ends) / Byte.SIZE;
    long bits = word & (ends ^ (ends - 1));
    if (bits >>> (lastByte * Byte.SIZE) == 0) {
      throw malformed();
    }
    from.skip(lastByte);
    return valueOf(bits);
  }

  /** Joins the seven low bits of each of eight bytes. */
  private static long valueOf(long word) {
    long bits = (word & 0x007F007F007F007FL) | (word & 0x7F007F007F007F00L) >>> 1;
    bits = (bits & 0x00003FFF00003FFFL) | (bits & 0x3FFF00003FFF0000L) >>> 2;
    return (bits & 0x000000000FFFFFFFL) | (bits & 0x0FFFFFFF00000000L) >>> 4;
  }

  private static long readRest(long lowestBits, int bytesRead, ByteCursor from) {
    long value = lowestBits;
    for (int i = bytesRead; i < MAX_BYTES; i++) {
      byte next = from.get();
      value |= (next & 0x7FL) << (7 * i);
      if (next >= 0) {
        if (next == 0 || (i == MAX_BYTES - 1 && next > 1)) {
          break;
        }
        return value;
      }
    }
    throw malformed();
  }

  private static StoreException malformed() {
    return StoreException.corrupt("malformed number");
  }

  /** The position after a number that is known to be well formed. */
  public static int skip(byte[] bytes, int position) {
    int last = position;
    if (bytes[last] < 0 && last <= bytes.length - Long.BYTES) {
      long ends = ~ByteCursor.wrap(bytes).getLong(last) & CONTINUE_BITS;
      last += Long.numberOfLeadingZeros(ends) / Byte.SIZE;
    }
    while (bytes[last] < 0) {
      last++;
    }
    return last + 1;
  }

  /** Reads how many things of at least {@code minBytesEach} follow: never more than can fit. */
  public static int readCount(ByteCursor from, int minBytesEach) {
    long count = read(from);
    if (count < 0 || count > from.remaining() || count * minBytesEach > from.remaining()) {
      throw StoreException.corrupt("count of " + Long.toUnsignedString(count) + " is too large");
    }
    return (int) count;
  }

  /** How many bytes {@link #writeBytes} writes. */
  public static int sizeWithLength(byte[] bytes) {
    return sizeOf(bytes.length) + bytes.length;
  }

  /** Writes the length of an array, and its bytes. */
  public static void writeBytes(byte[] bytes, ByteCursor into) {
    write(bytes.length, into);
    into.put(bytes);
  }

  /** Reads a length, and returns a copy of the bytes that it counts. */
  public static byte[] readBytes(ByteCursor from) {
    return from.getBytes(readCount(from, 1));
  }

  /** Reads a number from 1 to a maximum; any other is corrupt. */
  public static int readPositive(ByteCursor from, int max) {
    long number = read(from);
    if (number <= 0 || number > max) {
      throw StoreException.corrupt("the number " + number + " is not between 1 and " + max);
    }
    return (int) number;
  }
}
