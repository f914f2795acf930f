package dev.rondo.storage.bytes;

import dev.rondo.storage.StoreException;
import java.nio.ByteBuffer;

/**
 * Unsigned numbers of 1 to 10 bytes, seven bits in each, the lowest first; the top bit says that
 * more bytes follow. Each number has one form only: no needless zero bytes at the end.
 */
public final class Varint {
  private static final int MAX_BYTES = 10;

  private Varint() {}

  /** How many bytes a number takes. */
  public static int sizeOf(long value) {
    return value == 0 ? 1 : (70 - Long.numberOfLeadingZeros(value)) / 7;
  }

  /** Writes a number, taken as unsigned. */
  public static void write(long value, ByteBuffer into) {
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      into.put((byte) (rest | 0x80));
      rest >>>= 7;
    }
    into.put((byte) rest);
  }

  /**
   * Reads a number.
   *
   * @throws StoreException of kind CORRUPT when it is malformed
   * @throws java.nio.BufferUnderflowException when the bytes end within it
   */
  public static long read(ByteBuffer from) {
    byte first = from.get();
    return first >= 0 ? first : readRest(first & 0x7F, from);
  }

  private static long readRest(long lowestBits, ByteBuffer from) {
    long value = lowestBits;
    for (int i = 1; i < MAX_BYTES; i++) {
      byte next = from.get();
      value |= (next & 0x7FL) << (7 * i);
      if (next >= 0) {
        if (next == 0 || (i == MAX_BYTES - 1 && next > 1)) {
          break;
        }
        return value;
      }
    }
    throw StoreException.corrupt("malformed number");
  }

  /** The position after a number that is known to be well formed. */
  public static int skip(byte[] bytes, int position) {
    int last = position;
    while (bytes[last] < 0) {
      last++;
    }
    return last + 1;
  }

  /** Reads how many things follow, of at least so many bytes each: never more than can be there. */
  public static int readCount(ByteBuffer from, int minBytesEach) {
    long count = read(from);
    if (count < 0 || count > from.remaining() || count * minBytesEach > from.remaining()) {
      throw StoreException.corrupt("count of " + Long.toUnsignedString(count) + " is too large");
    }
    return (int) count;
  }
}
