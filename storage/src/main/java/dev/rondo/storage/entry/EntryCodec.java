package dev.rondo.storage.entry;

import static dev.rondo.storage.entry.RowHeader.SENT;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;

/**
 * Encodes and decodes rows that refer to nothing on a disk, as specified in {@code
 * storage/FORMAT.md}. The version of an entry comes before its contents, so it can be read alone.
 * {@link StoredRowCodec}, {@link HeadCodec} and {@link OfferCodec} have the other forms. Pure.
 * Malformed bytes give a {@link StoreException} of kind CORRUPT.
 */
public final class EntryCodec {

  private EntryCodec() {}

  /** The number of bytes that {@link #encode} writes for a row whose contents are not in a tree. */
  public static int sizeOf(StoredRow row) {
    return Math.toIntExact(RowHeader.sizeOf(row) + ContentsCodec.sizeOf(row.entry()));
  }

  /**
   * Encodes a row; the buffer must have {@link #sizeOf} bytes left.
   *
   * @throws IllegalStateException when the entry is not loaded
   */
  public static void encode(StoredRow row, ByteCursor into) {
    RowHeader.encode(row, SENT, into);
    ContentsCodec.encode(row.entry(), row.entry().elements().latestHybridTime(), into);
  }

  /** Encodes a row with its contents, wherever they are stored. */
  public static byte[] encode(StoredRow row) {
    Entry entry = row.entry().inMemory();
    StoredRow whole = new StoredRow(entry, row.indexedExpiryMillis());
    byte[] bytes = new byte[sizeOf(whole)];
    encode(whole, ByteCursor.wrap(bytes));
    return bytes;
  }

  /**
   * Encodes only an entry's version, for {@link #decodeVersion}; the contents may be unloaded. A
   * tombstone's version is all of it, so it is merged like a row.
   */
  public static byte[] encodeVersion(Entry entry) {
    if (entry.hasLapsed()) {
      return encodeSizedVersion(entry); // without its time of creation, it would be a deletion
    }
    StoredRow row = StoredRow.of(entry);
    byte[] bytes = new byte[RowHeader.sizeOf(row)];
    RowHeader.encode(row, SENT, ByteCursor.wrap(bytes));
    return bytes;
  }

  /** As {@link #encodeVersion}, with the time of creation and the size of the contents. */
  public static byte[] encodeSizedVersion(Entry entry) {
    StoredRow row = StoredRow.of(entry);
    byte[] bytes = new byte[RowHeader.sizeOf(row) + RowHeader.sizeOfStoredFields(entry)];
    RowHeader.encode(row, RowHeader.STORED, ByteCursor.wrap(bytes));
    return bytes;
  }

  /** Decodes the rest of the buffer as a row with its contents. */
  public static StoredRow decode(ByteCursor from) {
    StoredRow row =
        StoredRowCodec.decode(
            from,
            _ -> {
              throw StoreException.corrupt("a row that refers to a tree of another node");
            });
    if (row.body() != null) {
      throw StoreException.corrupt("a row that refers to a body of another node");
    }
    return row;
  }

  /** Decodes only the version at the beginning of a row; the contents stay unloaded. */
  public static StoredRow decodeVersion(ByteCursor from) {
    return RowDecoder.versionOnly(from);
  }
}
