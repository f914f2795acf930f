package dev.rondo.storage.key;

/**
 * The 16,384 hash slots of the Redis Cluster specification: CRC16(hash tag) mod 16384.
 *
 * <p>The hash tag is what stands between the first opening brace and the next closing brace when
 * there is something between them, and the whole key otherwise (Redis Cluster specification, "Hash
 * tags").
 */
public final class Slots {
  /** How many slots the ring has. */
  public static final int COUNT = 16_384;

  /** For each byte its remainder, then those with one to three zero bytes behind it. */
  private static final char[] CRC16 = crc16Table();

  private Slots() {}

  /** The slot of a key, 0 to 16383. */
  public static int of(byte[] key) {
    int open = indexOf(key, '{', 0);
    if (open >= 0) {
      int close = indexOf(key, '}', open + 1);
      if (close > open + 1) {
        return crc16(key, open + 1, close) & (COUNT - 1);
      }
    }
    return crc16(key, 0, key.length) & (COUNT - 1);
  }

  private static int indexOf(byte[] bytes, char wanted, int from) {
    for (int i = from; i < bytes.length; i++) {
      if (bytes[i] == wanted) {
        return i;
      }
    }
    return -1;
  }

  private static int crc16(byte[] bytes, int from, int to) {
    int crc = 0;
    int i = from;
    for (; i + 4 <= to; i += 4) { // four look-ups that do not wait for each other
      crc =
          CRC16[3 * 256 + (((crc >>> 8) ^ bytes[i]) & 0xFF)]
              ^ CRC16[2 * 256 + ((crc ^ bytes[i + 1]) & 0xFF)]
              ^ CRC16[256 + (bytes[i + 2] & 0xFF)]
              ^ CRC16[bytes[i + 3] & 0xFF];
    }
    for (; i < to; i++) {
      crc = ((crc << 8) & 0xFFFF) ^ CRC16[((crc >>> 8) ^ bytes[i]) & 0xFF];
    }
    return crc;
  }

  /** CRC-16/XMODEM: polynomial 0x1021, initial value 0, nothing reflected. */
  private static char[] crc16Table() {
    char[] table = new char[4 * 256];
    for (int i = 0; i < table.length; i++) {
      int crc = i < 256 ? i << 8 : table[i - 256];
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc & 0x8000) != 0 ? (crc << 1) ^ 0x1021 : crc << 1;
      }
      table[i] = (char) crc;
    }
    return table;
  }
}
