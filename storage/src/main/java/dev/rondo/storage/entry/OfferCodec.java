package dev.rondo.storage.entry;

import static dev.rondo.storage.entry.RowHeader.STORED;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;

/**
 * Encodes and decodes offers, which are sent instead of large entries. Pure. Malformed bytes give a
 * {@link StoreException} of kind CORRUPT.
 */
public final class OfferCodec {
  private static final byte OFFER = (byte) 0x82;

  private OfferCodec() {}

  /**
   * Encodes an <i>offer</i>: the version of a large entry, whose receiver fetches what it misses.
   */
  public static byte[] encode(Entry entry) {
    StoredRow row = StoredRow.of(entry);
    ByteCursor into =
        ByteCursor.allocate(1 + RowHeader.sizeOf(row) + RowHeader.sizeOfStoredFields(entry));
    RowHeader.encode(row, STORED, into.put(OFFER));
    return into.array();
  }

  /** Whether bytes are those of an offer. */
  public static boolean isOffer(byte[] bytes) {
    return bytes.length > 0 && bytes[0] == OFFER;
  }

  /** Whether the remaining bytes of a cursor are an offer. The cursor is not moved. */
  public static boolean isOffer(ByteCursor bytes) {
    return bytes.hasRemaining() && bytes.array()[bytes.position()] == OFFER;
  }

  /** Decodes a whole row, or an offer, whose entry is unloaded. */
  public static Entry decodeRowOrOffer(byte[] bytes) {
    ByteCursor from = ByteCursor.wrap(bytes);
    return (isOffer(bytes) ? EntryCodec.decodeVersion(from.position(1)) : EntryCodec.decode(from))
        .entry();
  }
}
