package dev.rondo.cluster.ring;

import dev.rondo.cluster.network.transport.FieldReader;

/** Reads the bits of a {@link BitWriter}. Throws MalformedMessageException after the end. */
final class BitReader {
  private final FieldReader bytes;
  private int current;
  private int left;

  BitReader(FieldReader bytes) {
    this.bytes = bytes;
  }

  int read(int bits) {
    int value = 0;
    for (int i = 0; i < bits; i++) {
      if (left == 0) {
        current = bytes.u8();
        left = Byte.SIZE;
      }
      value = value << 1 | (current >>> --left & 1);
    }
    return value;
  }

  /**
   * Reads a number in Elias's gamma code.
   *
   * @throws IllegalArgumentException when it is too high
   */
  int readGamma(int highest) {
    int bitsAfterFirst = 0;
    while (read(1) == 0) {
      bitsAfterFirst++;
      if (1L << bitsAfterFirst > highest) {
        throw new IllegalArgumentException("number is higher than " + highest);
      }
    }
    return 1 << bitsAfterFirst | read(bitsAfterFirst);
  }

  /** Whether only the zeros are left that fill the last byte. */
  boolean atEnd() {
    return bytes.remaining() == 0 && (current & ((1 << left) - 1)) == 0;
  }
}
