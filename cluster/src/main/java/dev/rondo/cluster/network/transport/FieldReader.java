package dev.rondo.cluster.network.transport;

import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.version.VectorClock;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * Reads fields from untrusted bytes: returns a value or throws {@link MalformedMessageException},
 * and allocates no more memory than the bytes take.
 */
public class FieldReader {
  private static final int MAX_VARINT_BYTES = 10;

  private final byte[] bytes;
  private int at;

  public FieldReader(byte[] bytes) {
    this.bytes = bytes;
  }

  public int u8() {
    require(1);
    return bytes[at++] & 0xFF;
  }

  public boolean flag() {
    return varint(1) == 1;
  }

  public int u16() {
    return u8() << 8 | u8();
  }

  public int i32() {
    return u16() << 16 | u16();
  }

  public long i64() {
    require(8);
    long value = 0;
    for (int i = 0; i < 8; i++) {
      value = value << 8 | (bytes[at++] & 0xFF);
    }
    return value;
  }

  public long varint() {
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
    throw new MalformedMessageException("malformed number");
  }

  /** Reads a varint of at most {@code max}. */
  public int varint(long max) {
    long value = varint();
    if (value < 0 || value > Math.min(max, Integer.MAX_VALUE)) {
      throw new MalformedMessageException(
          "%s is more than %d".formatted(Long.toUnsignedString(value), max));
    }
    return (int) value;
  }

  /** Reads an item count; rejects one above {@code max} or too large for the remaining bytes. */
  public int count(int minBytesEach, long max) {
    return varint(Math.min(max, (bytes.length - at) / minBytesEach));
  }

  public byte[] bytes(long max) {
    return raw(varint(max));
  }

  /** Reads {@code length} bytes. */
  public byte[] raw(int length) {
    require(length);
    at += length;
    return Arrays.copyOfRange(bytes, at - length, at);
  }

  /** Reads all remaining bytes. */
  public byte[] rest() {
    return raw(remaining());
  }

  /** Skips bytes with a length prefix, and returns a cursor for them. */
  public ByteCursor skipBytes() {
    int length = varint(Integer.MAX_VALUE);
    require(length);
    at += length;
    return ByteCursor.wrap(bytes, at - length, length);
  }

  /** Reads a UTF-8 string of at most {@code maxBytes} bytes. */
  public String text(int maxBytes) {
    int length = varint(maxBytes);
    require(length);
    at += length;
    return new String(bytes, at - length, length, StandardCharsets.UTF_8);
  }

  /** Reads a count, as {@link #count} does, and then that number of items. */
  public <T> List<T> list(int minBytesEach, long max, Supplier<T> item) {
    return items(count(minBytesEach, max), item);
  }

  /** Reads a count of two bytes, and then that number of items. */
  public <T> List<T> shortList(int minBytesEach, Supplier<T> item) {
    int size = u16();
    require(size * minBytesEach);
    return items(size, item);
  }

  static <T> List<T> items(int size, Supplier<T> item) {
    List<T> items = new ArrayList<>(size);
    while (items.size() < size) {
      items.add(item.get());
    }
    return items;
  }

  /** Reads one byte, the index of a choice. */
  public <T> T oneOf(List<T> choices) {
    return choices.get(varint(choices.size() - 1));
  }

  public VectorClock clock() {
    long[] actors = new long[count(9, Integer.MAX_VALUE)];
    long[] counters = new long[actors.length];
    for (int i = 0; i < actors.length; i++) {
      actors[i] = i64();
      counters[i] = varint();
    }
    return VectorClock.of(actors, counters);
  }

  public void expectVersion(int expected) {
    int version = u8();
    if (version != expected) {
      throw new MalformedMessageException("unknown version " + version);
    }
  }

  /** How many bytes have not been read. */
  public int remaining() {
    return bytes.length - at;
  }

  public void end() {
    if (at != bytes.length) {
      throw new MalformedMessageException("%d bytes too many".formatted(bytes.length - at));
    }
  }

  private void require(int more) {
    if (more < 0 || bytes.length - at < more) {
      throw new MalformedMessageException("ends early");
    }
  }
}
