package dev.rondo.server.redis.rdb;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields of a dump file as {@link RdbReader} describes them, and can keep the bytes that
 * it passes. Throws {@link BadPayloadException} for bytes that cannot be decoded. For one thread.
 */
final class DumpInput {
  private static final int MAX_KEPT_BYTES = Integer.MAX_VALUE - 64;
  private static final int SLICE_BYTES = 64 << 10;

  private final InputStream in;
  private final long size;
  private final LongConsumer progress;
  private final byte[] slice = new byte[SLICE_BYTES];
  private @Nullable ByteArrayOutputStream kept;
  private long position;
  private long reported;

  /**
   * @param size of the file
   * @param progress receives the number of newly read bytes
   */
  DumpInput(InputStream in, long size, LongConsumer progress) {
    this.in = in;
    this.size = size;
    this.progress = progress;
  }

  /** Some steps through the file. */
  interface Passage {
    void run() throws IOException;
  }

  /** The bytes that a passage goes through. */
  byte[] keep(Passage passage) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    kept = bytes;
    passage.run();
    kept = null;
    return bytes.toByteArray();
  }

  long position() {
    return position;
  }

  void reportProgress() {
    progress.accept(position - reported);
    reported = position;
  }

  int readByte() throws IOException {
    skip(1);
    return slice[0] & 0xff;
  }

  long readLittleEndian(int count) throws IOException {
    skip(count);
    return new RdbReader(slice, 0, count).readLittleEndian(count);
  }

  long readLength() throws IOException {
    return readLength(readByte());
  }

  private long readLength(int first) throws IOException {
    if (first == RdbReader.LENGTH_32_BITS || first == RdbReader.LENGTH_64_BITS) {
      int count = first == RdbReader.LENGTH_32_BITS ? Integer.BYTES : Long.BYTES;
      skip(count);
      return new RdbReader(slice, 0, count).readBigEndian(count);
    }
    return switch (first >> 6) {
      case 0 -> first;
      case RdbReader.LENGTH_14_BITS -> (first & 0x3fL) << 8 | readByte();
      default -> throw BadPayloadException.dataFormat();
    };
  }

  /** Reads a count, and runs {@code item} once for each. */
  void repeat(Passage item) throws IOException {
    for (long left = checked(readLength()); left > 0; left--) {
      item.run();
    }
  }

  byte[] readString() throws IOException {
    byte[] encoded = keep(() -> skipStrings(1));
    return new RdbReader(encoded, 0, encoded.length).readString();
  }

  void skipLengths(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      readLength();
    }
  }

  void skipStrings(int count) throws IOException {
    for (int i = 0; i < count; i++) {
      int first = readByte();
      int encoding = first & 0x3f;
      if (first >> 6 != RdbReader.ENCODED) {
        skip(readLength(first));
      } else if (encoding <= RdbReader.Encoding.INT32) {
        skip(1L << encoding);
      } else if (encoding == RdbReader.Encoding.LZF) {
        long compressed = readLength();
        skipLengths(1);
        skip(compressed);
      } else {
        throw BadPayloadException.dataFormat();
      }
    }
  }

  void skip(long count) throws IOException {
    ByteArrayOutputStream into = kept;
    if (checked(count) > MAX_KEPT_BYTES - (into == null ? 0 : into.size())) {
      throw new IOException("the dump file has a value of more than 2 GB");
    }
    for (long left = count; left > 0; left -= SLICE_BYTES) {
      int length = (int) Math.min(left, SLICE_BYTES);
      if (in.readNBytes(slice, 0, length) < length) {
        throw BadPayloadException.dataFormat();
      }
      if (into != null) {
        into.write(slice, 0, length);
      }
    }
    position += count;
  }

  private long checked(long count) {
    if (count < 0 || count > size - position) {
      throw BadPayloadException.dataFormat();
    }
    return count;
  }
}
