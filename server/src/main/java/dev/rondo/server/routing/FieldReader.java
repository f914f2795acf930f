package dev.rondo.server.routing;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reads fields from untrusted bytes: returns a value or throws {@link MalformedForwardException},
 * and allocates no more memory than the bytes take.
 */
sealed class FieldReader permits RequestReader {
  private static final int MAX_VARINT_BYTES = 10;

  private final byte[] bytes;
  private int at;

  FieldReader(byte[] bytes) {
    this.bytes = bytes;
  }

  int u8() {
    require(1);
    return bytes[at++] & 0xFF;
  }

  int u16() {
    return u8() << 8 | u8();
  }

  long i64() {
    require(8);
    long value = 0;
    for (int i = 0; i < 8; i++) {
      value = value << 8 | (bytes[at++] & 0xFF);
    }
    return value;
  }

  long varint() {
    long value = 0;
    for (int i = 0; i < MAX_VARINT_BYTES; i++) {
      int next = u8();
      value |= (next & 0x7FL) << (7 * i);
      if (next < 0x80) {
        if ((next == 0 && i > 0) || (i == MAX_VARINT_BYTES - 1 && next > 1)) {
          break;
        }
        return value;
      }
    }
    throw new MalformedForwardException("malformed number");
  }

  /** Reads a varint of at most {@code max}. */
  int varint(long max) {
    long value = varint();
    if (value < 0 || value > Math.min(max, Integer.MAX_VALUE)) {
      throw new MalformedForwardException(
          "%s is more than %d".formatted(Long.toUnsignedString(value), max));
    }
    return (int) value;
  }

  /** Reads an item count; rejects one above {@code max} or too large for the remaining bytes. */
  int count(int minBytesEach, long max) {
    return varint(Math.min(max, (bytes.length - at) / minBytesEach));
  }

  byte[] bytes(long max) {
    return raw(varint(max));
  }

  /** Reads {@code length} bytes. */
  byte[] raw(int length) {
    require(length);
    at += length;
    return Arrays.copyOfRange(bytes, at - length, at);
  }

  /** Reads a count, as {@link #count} does, and so many items. */
  <T> List<T> list(int minBytesEach, long max, Supplier<T> item) {
    int size = count(minBytesEach, max);
    List<T> items = new ArrayList<>(size);
    while (items.size() < size) {
      items.add(item.get());
    }
    return items;
  }

  /** Reads one byte, the index of a choice. */
  <T> T oneOf(List<T> choices) {
    return choices.get(varint(choices.size() - 1));
  }

  void expectVersion() {
    int version = u8();
    if (version != ForwardCodec.VERSION) {
      throw new MalformedForwardException("unknown version " + version);
    }
  }

  void end() {
    if (at != bytes.length) {
      throw new MalformedForwardException("%d bytes too many".formatted(bytes.length - at));
    }
  }

  private void require(int more) {
    if (bytes.length - at < more) {
      throw new MalformedForwardException("ends early");
    }
  }
}
