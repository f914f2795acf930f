package dev.rondo.storage.entry;

import static dev.rondo.storage.entry.RowHeader.STORED;
import static dev.rondo.storage.entry.RowHeader.STORED_TREE;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.tree.PageSource;
import java.util.function.LongFunction;

/**
 * Encodes and decodes rows with their time of creation and size, as the disk has them. Those
 * without a tree are also sent to other nodes. Pure. Malformed bytes give a {@link StoreException}
 * of kind CORRUPT.
 */
public final class StoredRowCodec {

  private StoredRowCodec() {}

  /** How many bytes {@link #encode} writes. */
  public static int sizeOf(StoredRow row) {
    Entry entry = row.entry();
    int more = RowHeader.sizeOfStoredFields(entry);
    return entry.elements() instanceof TreeElements tree
        ? RowHeader.sizeOf(row) + more + Long.BYTES + tree.rootsSizeBytes()
        : Math.addExact(EntryCodec.sizeOf(row), more);
  }

  /**
   * Encodes a row for this node's disk; a collection in a tree is encoded as a reference. The
   * buffer must have {@link #sizeOf} bytes left.
   */
  public static void encode(StoredRow row, ByteCursor into) {
    if (row.entry().elements() instanceof TreeElements tree) {
      RowHeader.encode(row, STORED_TREE, into);
      tree.encodeRoots(into);
    } else {
      RowHeader.encode(row, STORED, into);
      ContentsCodec.encode(row.entry(), row.entry().elements().latestHybridTime(), into);
    }
  }

  /** As {@link #encode}, in an array of its own. */
  public static byte[] encode(StoredRow row) {
    byte[] bytes = new byte[sizeOf(row)];
    encode(row, ByteCursor.wrap(bytes));
    return bytes;
  }

  /**
   * Decodes the rest of the buffer as a row of this node's disk. A head stays unloaded.
   *
   * @param pages reads the pages of a collection's tree
   */
  public static StoredRow decode(ByteCursor from, LongFunction<PageSource> pages) {
    return RowDecoder.whole(from, pages);
  }
}
