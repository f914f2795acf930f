package dev.rondo.storage.bytes;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.BufferOverflowException;
import java.nio.BufferUnderflowException;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;

/**
 * Reads or writes a part of an array, big-endian, from a position up to a limit. It is used like a
 * {@link java.nio.ByteBuffer}, which takes more than twice the memory; a request makes several.
 * Compared by identity; not thread-safe.
 */
public final class ByteCursor {
  private static final VarHandle SHORT = view(short[].class);
  private static final VarHandle INT = view(int[].class);
  private static final VarHandle LONG = view(long[].class);

  private final byte[] bytes;
  private int position;
  private int limit;

  private ByteCursor(byte[] bytes, int position, int limit) {
    this.bytes = bytes;
    this.position = position;
    this.limit = limit;
  }

  private static VarHandle view(Class<?> array) {
    return MethodHandles.byteArrayViewVarHandle(array, ByteOrder.BIG_ENDIAN);
  }

  public static ByteCursor allocate(int capacity) {
    return wrap(new byte[capacity]);
  }

  public static ByteCursor wrap(byte[] bytes) {
    return new ByteCursor(bytes, 0, bytes.length);
  }

  public static ByteCursor wrap(byte[] bytes, int from, int length) {
    Objects.checkFromIndexSize(from, length, bytes.length);
    return new ByteCursor(bytes, from, from + length);
  }

  /** The whole array; positions are its indexes. */
  public byte[] array() {
    return bytes;
  }

  public int capacity() {
    return bytes.length;
  }

  public int position() {
    return position;
  }

  public ByteCursor position(int index) {
    if (index < 0 || index > limit) {
      throw new IllegalArgumentException("position " + index + " with the limit " + limit);
    }
    position = index;
    return this;
  }

  public int remaining() {
    return limit - position;
  }

  public boolean hasRemaining() {
    return position < limit;
  }

  /** Makes the whole array available again. */
  public ByteCursor clear() {
    position = 0;
    limit = bytes.length;
    return this;
  }

  /** Turns to reading what was written. */
  public ByteCursor flip() {
    limit = position;
    position = 0;
    return this;
  }

  /** Another cursor for the remaining bytes. */
  public ByteCursor duplicate() {
    return new ByteCursor(bytes, position, limit);
  }

  // Reading.

  /** Passes {@code length} bytes, and returns where they begin. */
  public int skip(int length) {
    int at = position;
    if (length < 0 || length > limit - at) {
      throw new BufferUnderflowException();
    }
    position = at + length;
    return at;
  }

  /** Passes {@code length} bytes, and returns a cursor for them. */
  public ByteCursor part(int length) {
    int at = skip(length);
    return new ByteCursor(bytes, at, at + length);
  }

  public byte get() {
    int at = position;
    if (at >= limit) {
      throw new BufferUnderflowException();
    }
    position = at + 1;
    return bytes[at];
  }

  public short getShort() {
    return (short) SHORT.get(bytes, skip(Short.BYTES));
  }

  public int getInt() {
    return (int) INT.get(bytes, skip(Integer.BYTES));
  }

  public long getLong() {
    return (long) LONG.get(bytes, skip(Long.BYTES));
  }

  /** Reads a number anywhere in the array; the position stays. */
  public long getLong(int index) {
    return (long) LONG.get(bytes, index);
  }

  /** A copy of the next bytes. */
  public byte[] getBytes(int length) {
    int at = skip(length);
    return Arrays.copyOfRange(bytes, at, at + length);
  }

  // Writing.

  private int reserve(int length) {
    int at = position;
    if (length > limit - at) {
      throw new BufferOverflowException();
    }
    position = at + length;
    return at;
  }

  public ByteCursor put(byte value) {
    bytes[reserve(1)] = value;
    return this;
  }

  public ByteCursor putShort(short value) {
    SHORT.set(bytes, reserve(Short.BYTES), value);
    return this;
  }

  public ByteCursor putInt(int value) {
    INT.set(bytes, reserve(Integer.BYTES), value);
    return this;
  }

  /** Overwrites a number anywhere in the array; the position stays. */
  public ByteCursor putInt(int index, int value) {
    INT.set(bytes, index, value);
    return this;
  }

  public ByteCursor putLong(long value) {
    LONG.set(bytes, reserve(Long.BYTES), value);
    return this;
  }

  /**
   * Writes the first bytes of a number. The rest of its eight may follow them, within the limit.
   */
  ByteCursor putFirstBytes(long value, int length) {
    int at = reserve(length);
    if (limit - at >= Long.BYTES) {
      LONG.set(bytes, at, value);
    } else {
      for (int i = 0; i < length; i++) {
        bytes[at + i] = (byte) (value >>> (Long.SIZE - (i + 1) * Byte.SIZE));
      }
    }
    return this;
  }

  public ByteCursor put(byte[] source) {
    return put(source, 0, source.length);
  }

  public ByteCursor put(byte[] source, int from, int length) {
    System.arraycopy(source, from, bytes, reserve(length), length);
    return this;
  }

  /** A copy of the array up to the position. */
  public byte[] written() {
    return Arrays.copyOf(bytes, position);
  }
}
