package dev.rondo.storage.store;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.List;

/**
 * Some rows in the order of slots and hashes.
 *
 * @param nextCursor where to continue; {@link #END} when there are no more
 * @param rows the rows, also expired ones and tombstones, without contents
 */
public record ScanChunk(long nextCursor, List<Row> rows) {
  /** The cursor for the beginning, and the next cursor at the end. */
  public static final long END = 0;

  /**
   * A key and the version it holds.
   *
   * @param isLogged whether its body is in the body log, see {@link BulkReads#scanBodies}
   */
  public record Row(Key key, Entry entry, boolean isLogged) {
    public Row(Key key, Entry entry) {
      this(key, entry, false);
    }
  }

  /**
   * The cursor of the first possible row at or after a slot and a hash: a position in the ring's
   * order, valid on every node and after every restart.
   *
   * @param slot 0 to 16383
   * @param hash the key's hash, as an unsigned number
   */
  public static long cursorAt(int slot, int hash) {
    return (long) slot << 32 | (hash & 0xFFFF_FFFFL);
  }

  /** The slot of a cursor's position. */
  public static int slotOf(long cursor) {
    return (int) (cursor >>> Integer.SIZE);
  }
}
