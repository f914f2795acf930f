package dev.rondo.cluster.network.netty;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;

/**
 * An array of an announced length that is filled as its bytes arrive. It grows with them, so an
 * announcement alone allocates at most {@link #FIRST_BYTES}. Shorter arrays are never copied.
 */
final class GrowingBytes {
  static final int FIRST_BYTES = 1 << 20;
  private static final int GROWTH = 4;

  private final int length;
  private byte[] bytes;
  private int filled;

  GrowingBytes(int length) {
    this.length = length;
    this.bytes = new byte[Math.min(length, FIRST_BYTES)];
  }

  /** Reads the missing bytes that a buffer has; returns whether the array is complete. */
  boolean fill(ByteBuf from) {
    while (filled < length && from.isReadable()) {
      if (filled == bytes.length) {
        bytes = Arrays.copyOf(bytes, (int) Math.min(length, (long) filled * GROWTH));
      }
      int count = Math.min(bytes.length - filled, from.readableBytes());
      from.readBytes(bytes, filled, count);
      filled += count;
    }
    return filled == length;
  }

  /** The present size of the allocated array. */
  int allocatedBytes() {
    return bytes.length;
  }

  /** The complete array with exactly the announced length. */
  byte[] array() {
    if (filled < length) {
      throw new IllegalStateException("only " + filled + " of " + length + " bytes have arrived");
    }
    return bytes;
  }
}
