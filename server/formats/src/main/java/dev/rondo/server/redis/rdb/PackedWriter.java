package dev.rondo.server.redis.rdb;

import dev.rondo.server.redis.syntax.Numbers;

/**
 * Writes a listpack; {@link PackedReader} has its format. Strings that spell an integer are written
 * as integers, and each takes the shortest form, as in Redis. Not thread-safe.
 */
final class PackedWriter {
  private static final int HEADER_BYTES = 6;
  private static final int END = 0xff;
  private static final int MAX_COUNT = 0xffff;

  private final RdbWriter elements = new RdbWriter(256);
  private int count;

  /** How many bytes the listpack has. */
  int size() {
    return HEADER_BYTES + elements.size() + 1;
  }

  void add(byte[] string) {
    if (Numbers.isLong(string)) {
      add(Numbers.parseLong(string));
      return;
    }
    int before = elements.size();
    int length = string.length;
    if (length < 1 << 6) {
      elements.writeByte(0x80 | length);
    } else if (length < 1 << 12) {
      elements.writeByte(0xe0 | length >> 8);
      elements.writeByte(length);
    } else {
      elements.writeByte(0xf0);
      elements.writeLittleEndian(length, Integer.BYTES);
    }
    elements.writeBytes(string);
    end(before);
  }

  void add(long number) {
    int before = elements.size();
    if (number >= 0 && number < 1 << 7) {
      elements.writeByte((int) number);
    } else if (number >= -(1 << 12) && number < 1 << 12) {
      elements.writeByte(0xc0 | (int) (number >> 8 & 0x1f));
      elements.writeByte((int) number);
    } else {
      int bytes = bytesFor(number);
      elements.writeByte(bytes == Long.BYTES ? 0xf4 : 0xf1 + bytes - 2);
      elements.writeLittleEndian(number, bytes);
    }
    end(before);
  }

  private static int bytesFor(long number) {
    for (int bytes = Short.BYTES; bytes <= Integer.BYTES; bytes++) {
      int unused = Long.SIZE - (bytes << 3);
      if (number << unused >> unused == number) {
        return bytes;
      }
    }
    return Long.BYTES;
  }

  /** Writes the length of an element after it: seven bits per byte, the highest first. */
  private void end(int before) {
    int length = elements.size() - before;
    int bytes = PackedReader.backLengthBytes(length);
    for (int i = bytes - 1; i >= 0; i--) {
      int more = i == bytes - 1 ? 0 : 0x80;
      elements.writeByte(((length >> (7 * i)) & 0x7f) | more);
    }
    count++;
  }

  /** Adds all elements of another one. */
  void addAll(PackedWriter other) {
    elements.writeBytes(other.elements.toByteArray());
    count += other.count;
  }

  /** The whole listpack. */
  byte[] toByteArray() {
    RdbWriter whole = new RdbWriter(size());
    whole.writeLittleEndian(size(), Integer.BYTES);
    whole.writeLittleEndian(Math.min(count, MAX_COUNT), Short.BYTES);
    whole.writeBytes(elements.toByteArray());
    whole.writeByte(END);
    return whole.toByteArray();
  }
}
