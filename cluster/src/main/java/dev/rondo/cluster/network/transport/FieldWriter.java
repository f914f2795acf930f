package dev.rondo.cluster.network.transport;

import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Varint;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.VectorClock;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/** Writes the fields that {@link FieldReader} reads. */
public final class FieldWriter {
  /** Spare room for the short fields at the beginning, and for those that follow a long value. */
  private static final int ROOM_BYTES = 48;

  /** The array doubles up to this size. Beyond it, it grows by half, to waste less. */
  private static final int DOUBLED_BYTES = 64 << 10;

  private static final List<byte[]> NO_TAIL = List.of(new byte[0]);

  private byte[] out;
  private int size;
  private List<byte[]> tail = NO_TAIL;

  public FieldWriter() {
    this(ROOM_BYTES);
  }

  /** A writer that copies nothing if exactly {@code expectedBytes} are written. */
  public FieldWriter(int expectedBytes) {
    this.out = new byte[expectedBytes];
  }

  /** How many bytes {@link #bytes} writes for a value of some length. */
  public static int sizeOfBytes(int length) {
    return Varint.sizeOf(length) + length;
  }

  private void ensure(int more) {
    if (more > out.length - size) {
      out =
          Arrays.copyOf(
              out,
              Math.max(
                  Math.addExact(size + ROOM_BYTES, more),
                  size + (size < DOUBLED_BYTES ? size : size / 2)));
    }
  }

  public FieldWriter u8(int value) {
    ensure(1);
    out[size++] = (byte) value;
    return this;
  }

  public FieldWriter flag(boolean value) {
    return u8(value ? 1 : 0);
  }

  public FieldWriter u16(int value) {
    return u8(value >>> 8).u8(value);
  }

  public FieldWriter i32(int value) {
    return u16(value >>> 16).u16(value);
  }

  public FieldWriter i64(long value) {
    ensure(Long.BYTES);
    ByteCursor.wrap(out, size, Long.BYTES).putLong(value);
    size += Long.BYTES;
    return this;
  }

  public FieldWriter varint(long value) {
    long rest = value;
    while ((rest & ~0x7FL) != 0) {
      u8((int) (rest & 0x7F) | 0x80);
      rest >>>= 7;
    }
    return u8((int) rest);
  }

  /** Writes bytes with a length prefix. */
  public FieldWriter bytes(byte[] value) {
    return varint(value.length).raw(value);
  }

  /** Writes bytes without a length prefix. */
  public FieldWriter raw(byte[] value) {
    return raw(value, value.length);
  }

  /** Writes the first {@code length} bytes, without a length prefix. */
  public FieldWriter raw(byte[] value, int length) {
    ensure(length);
    System.arraycopy(value, 0, out, size, length);
    size += length;
    return this;
  }

  /** Writes a text in UTF-8, with a length prefix. */
  public FieldWriter text(String value) {
    return bytes(value.getBytes(StandardCharsets.UTF_8));
  }

  /** Writes a count, and then each item. */
  public <T> FieldWriter list(List<T> items, Consumer<T> item) {
    varint(items.size());
    items.forEach(item);
    return this;
  }

  public FieldWriter commands(List<byte[][]> commands) {
    int length = 0;
    for (byte[][] command : commands) {
      length = Math.addExact(length, lengthOf(command));
    }
    ensure(length);
    return list(commands, this::arguments);
  }

  /**
   * Writes a command's arguments. They usually end a request, so the array grows to exactly the
   * length that they need.
   */
  public FieldWriter arguments(byte[][] arguments) {
    int end = Math.addExact(size, lengthOf(arguments));
    if (end > out.length) {
      out = Arrays.copyOf(out, end);
    }
    varint(arguments.length);
    for (byte[] argument : arguments) {
      bytes(argument);
    }
    return this;
  }

  private static int lengthOf(byte[][] arguments) {
    int length = Varint.sizeOf(arguments.length);
    for (byte[] argument : arguments) {
      length += sizeOfBytes(argument.length);
    }
    return length;
  }

  /** Writes a vector clock: a count, and then each actor with its counter. */
  public FieldWriter clock(VectorClock clock) {
    varint(clock.size());
    for (int i = 0; i < clock.size(); i++) {
      i64(clock.actor(i)).varint(clock.counter(i));
    }
    return this;
  }

  /** Writes a key: its database, and its bytes with a length prefix. */
  public FieldWriter key(Key key) {
    return u8(key.database()).bytes(key.bytes());
  }

  @SuppressWarnings("EnumOrdinal") // a test holds the order fixed
  FieldWriter constant(Enum<?> constant) {
    return varint(constant.ordinal());
  }

  /** Writes a key that ends the head of a {@link Frame}, and so needs no length. */
  FieldWriter lastKey(Key key) {
    out = Arrays.copyOf(out, size + 1 + key.bytes().length); // so that done() need not copy
    return u8(key.database()).raw(key.bytes());
  }

  /** Sets the tail of a {@link Frame}, which is not copied. */
  FieldWriter tail(byte[] array) {
    return tail(List.of(array));
  }

  FieldWriter tail(List<byte[]> arrays) {
    tail = arrays;
    return this;
  }

  List<byte[]> tail() {
    return tail;
  }

  /** The bytes; nothing may be written afterwards. */
  public byte[] done() {
    return size == out.length ? out : Arrays.copyOf(out, size);
  }
}
