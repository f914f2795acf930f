package dev.rondo.storage.store;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.key.Key;
import java.util.Arrays;
import java.util.Comparator;

/**
 * Encodes a key as the key of a row: {@code slot(2) hash(4) db(1) key}, big-endian. So a slot is
 * one contiguous range, and rows are in the order of scan cursors. Specified in {@code
 * storage/FORMAT.md}.
 *
 * <p>A slot is one range, and a SCAN cursor is a position in this order: it needs no state on the
 * server and stays valid after a restart. The cost: the keys of one database are not one range, so
 * FLUSHDB cannot delete a range.
 */
public final class RowKey {
  /** The number of bytes before the key itself. */
  public static final int PREFIX_BYTES = 7;

  private static final int POSITION_BYTES = 6;

  /** The order of a slot's keys in the table. */
  public static final Comparator<Key> ORDER_IN_SLOT =
      (one, other) -> {
        int order = Integer.compareUnsigned(one.hash(), other.hash());
        if (order == 0) {
          order = Integer.compare(one.database(), other.database());
        }
        return order != 0 ? order : Arrays.compareUnsigned(one.bytes(), other.bytes());
      };

  /** The order of rows. */
  public static final Comparator<Key> ORDER =
      Comparator.comparingInt(Key::slot).thenComparing(ORDER_IN_SLOT);

  private RowKey() {}

  /** How many bytes {@link #encode} writes. */
  public static int sizeOf(Key key) {
    return PREFIX_BYTES + key.bytes().length;
  }

  /** Writes a row key; the buffer must have {@link #sizeOf} bytes left. */
  public static void encode(Key key, ByteCursor into) {
    encodePrefix(key, into);
    into.put(key.bytes());
  }

  /** Writes what stands before the key itself, {@link #PREFIX_BYTES}. */
  public static void encodePrefix(Key key, ByteCursor into) {
    into.putShort((short) key.slot()).putInt(key.hash()).put((byte) key.database());
  }

  /** A row key in an array of its own. */
  public static byte[] encode(Key key) {
    byte[] row = new byte[sizeOf(key)];
    encode(key, ByteCursor.wrap(row));
    return row;
  }

  /**
   * Reads all that is left in the buffer as a row key.
   *
   * @throws StoreException if it is invalid
   */
  public static Key decode(ByteCursor from) {
    if (from.remaining() < PREFIX_BYTES) {
      throw StoreException.corrupt("row key of " + from.remaining() + " bytes");
    }
    int slot = from.getShort() & 0xFFFF;
    int hash = from.getInt();
    int database = from.get() & 0xFF;
    byte[] bytes = from.getBytes(from.remaining());
    Key key = new Key(database, bytes);
    if (key.hash() != hash || key.slot() != slot) {
      throw StoreException.corrupt("row key does not match its key's slot and hash");
    }
    return key;
  }

  /** The database byte of a row key. */
  public static int database(byte[] row) {
    if (row.length < PREFIX_BYTES) {
      throw StoreException.corrupt("row key of " + row.length + " bytes");
    }
    return row[POSITION_BYTES] & 0xFF;
  }

  /**
   * The position of a row in the order of slots and hashes: see {@link ScanChunk#cursorAt}.
   *
   * @param row a row key, or what {@link #firstAt} returns
   */
  public static long position(byte[] row) {
    if (row.length < POSITION_BYTES) {
      throw StoreException.corrupt("row key of " + row.length + " bytes");
    }
    ByteCursor bytes = ByteCursor.wrap(row);
    return ScanChunk.cursorAt(bytes.getShort() & 0xFFFF, bytes.getInt());
  }

  /** The first bytes of every row key at a position, for seeking. */
  public static byte[] firstAt(long position) {
    return ByteCursor.allocate(POSITION_BYTES)
        .putShort((short) (position >>> 32))
        .putInt((int) position)
        .array();
  }
}
