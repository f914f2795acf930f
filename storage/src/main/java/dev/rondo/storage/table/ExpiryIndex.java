package dev.rondo.storage.table;

import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.RowKey;

/**
 * Rows of the expiry index, a column family ordered by time: the key is {@code time(8) row key},
 * the time in milliseconds since 1970, big-endian; there is no value.
 *
 * <p>A later expiry does not move the index row. The sweeper moves it when it reaches it. Otherwise
 * each request of a session with a sliding expiry would write the index. The cost: each row stores
 * its position in the index, 8 bytes.
 */
public final class ExpiryIndex {
  private ExpiryIndex() {}

  public static byte[] encode(long millis, byte[] rowKey) {
    return ByteCursor.allocate(Long.BYTES + rowKey.length).putLong(millis).put(rowKey).array();
  }

  /** A key after all index rows of earlier times and before those of this time. */
  public static byte[] before(long millis) {
    return ByteCursor.allocate(Long.BYTES).putLong(millis).array();
  }

  /** The time in an index row. */
  public static long millis(byte[] indexRow) {
    return ByteCursor.wrap(indexRow).getLong();
  }

  /** The physical key in an index row. */
  public static Key key(byte[] indexRow) {
    return RowKey.decode(ByteCursor.wrap(indexRow, Long.BYTES, indexRow.length - Long.BYTES));
  }
}
