package dev.rondo.resp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import org.jspecify.annotations.Nullable;

/**
 * The short names of recent commands, so that requests share their first argument. Thread-safe:
 * threads that race only make a name twice.
 */
final class SharedNames {

  private static final int PLACE_BITS = 10;
  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

  private static final @Nullable Name[] KNOWN = new Name[1 << PLACE_BITS];

  /**
   * @param word the bytes, and then their number
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Name(long word, byte[] bytes) {}

  private SharedNames() {}

  /** Whether a name and its length fit in one number, and the buffer has a whole one. */
  static boolean canRead(int length, int readableBytes) {
    return length < Long.BYTES && readableBytes >= Long.BYTES;
  }

  /** The name at an index of a buffer, if this {@link #canRead} it; consumes nothing. */
  static byte[] get(ByteBuf in, int at, int length) {
    long word = (in.getLong(at) & ~(-1L >>> (length * Byte.SIZE))) | length;
    int place = (int) ((word * GOLDEN_RATIO) >>> (Long.SIZE - PLACE_BITS));
    Name name = KNOWN[place];
    if (name == null || name.word != word) {
      name = new Name(word, ByteBufUtil.getBytes(in, at, length));
      KNOWN[place] = name;
    }
    return name.bytes;
  }
}
