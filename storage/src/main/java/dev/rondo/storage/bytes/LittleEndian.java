package dev.rondo.storage.bytes;

/** Reads numbers of up to eight bytes whose lowest byte comes first. */
public final class LittleEndian {
  private LittleEndian() {}

  public static long unsigned(byte[] bytes, int from, int count) {
    long number = 0;
    for (int i = count - 1; i >= 0; i--) {
      number = number << Byte.SIZE | (bytes[from + i] & 0xFF);
    }
    return number;
  }

  public static long signed(byte[] bytes, int from, int count) {
    int unused = Long.SIZE - count * Byte.SIZE;
    return unsigned(bytes, from, count) << unused >> unused;
  }
}
