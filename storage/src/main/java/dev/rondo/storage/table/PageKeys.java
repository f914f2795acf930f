package dev.rondo.storage.table;

import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.RowKey;

/** The keys of the column family {@code pages}: see {@code storage/FORMAT.md}, "Trees". */
public final class PageKeys {
  /** Is set in the ids of collections whose pages are not stored under their row's position. */
  public static final long MOVABLE = 1L << 62;

  private PageKeys() {}

  /** Whether another row can take a tree. Those that format 3 or an earlier one began cannot. */
  public static boolean isMovable(long collection) {
    return (collection & MOVABLE) != 0;
  }

  /** The key of a page: {@code slot(2) hash(4) db(1) collection(8) page(8)}. */
  public static byte[] key(Key physical, long collection, long id) {
    byte[] prefix = prefix(physical, collection);
    return ByteCursor.allocate(prefix.length + Long.BYTES).put(prefix).putLong(id).array();
  }

  /** The beginning of the keys of a collection's pages; zeros precede a movable collection. */
  static byte[] prefix(Key physical, long collection) {
    byte[] rowPrefix = new byte[RowKey.PREFIX_BYTES + Long.BYTES];
    if (!isMovable(collection)) {
      RowKey.encodePrefix(physical, ByteCursor.wrap(rowPrefix));
    }
    ByteCursor.wrap(rowPrefix).position(RowKey.PREFIX_BYTES).putLong(collection);
    return rowPrefix;
  }

  /** Deletes all pages of a collection. */
  public static void deleteAll(Key physical, long collection, Table.Batch batch) {
    batch.deleteRange(Family.PAGES, prefix(physical, collection), prefix(physical, collection + 1));
  }
}
