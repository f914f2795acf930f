package dev.rondo.storage.engine;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.Hashes;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A bounded list of the most recently used rows, and its encoding in the file {@code RECENT}
 * ({@code storage/FORMAT.md}). It has positions in the table instead of keys, so that the file is
 * small and reveals no session ids.
 */
final class RecentRows {
  private static final byte VERSION = 1;
  private static final int FRAME_BYTES = 1 + Integer.BYTES;
  private static final int POSITION_BITS = 48;

  private final int maxRows;

  /** Each has the idle time in minutes above the position, so that recent rows sort first. */
  private long[] rows = new long[0];

  private int size;
  private long firstDropped = Long.MAX_VALUE;

  RecentRows(int maxRows) {
    this.maxRows = maxRows;
  }

  /** Adds a row. A full list drops its oldest quarter, and takes only newer rows from then on. */
  void add(long position, int idleSeconds) {
    if (size == maxRows) {
      Arrays.sort(rows);
      size -= (size + 3) / 4;
      firstDropped = rows[size];
    } else if (size == rows.length) {
      rows = Arrays.copyOf(rows, Math.min(maxRows, 2 * size + 1024));
    }
    long row = (long) Math.min(Short.MAX_VALUE, idleSeconds / 60) << POSITION_BITS | position;
    if (row < firstDropped) {
      rows[size++] = row;
    }
  }

  int size() {
    return size;
  }

  long position(int index) {
    return rows[index] & ((1L << POSITION_BITS) - 1);
  }

  int idleSeconds(int index) {
    return (int) (rows[index] >>> POSITION_BITS) * 60;
  }

  byte[] encode() {
    ByteBuffer bytes = ByteBuffer.allocate(FRAME_BYTES + size * Long.BYTES).put(VERSION);
    bytes.asLongBuffer().put(rows, 0, size);
    return bytes.putInt(bytes.limit() - Integer.BYTES, checksum(bytes.array())).array();
  }

  /**
   * Reads a list, and sorts it with the most recent rows first.
   *
   * @throws StoreException if it is corrupt or of another version
   */
  static RecentRows decode(byte[] file) {
    ByteBuffer bytes = ByteBuffer.wrap(file);
    if (file.length % Long.BYTES != FRAME_BYTES
        || bytes.get() != VERSION
        || bytes.getInt(file.length - Integer.BYTES) != checksum(file)) {
      throw StoreException.corrupt("wrong length, version or checksum");
    }
    RecentRows list = new RecentRows(file.length / Long.BYTES);
    list.size = list.maxRows;
    list.rows = new long[list.size];
    bytes.asLongBuffer().get(list.rows);
    Arrays.sort(list.rows);
    return list;
  }

  private static int checksum(byte[] file) {
    return Hashes.crc32c(file, 0, file.length - Integer.BYTES);
  }
}
