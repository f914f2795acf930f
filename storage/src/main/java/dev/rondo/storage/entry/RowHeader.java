package dev.rondo.storage.entry;

import static dev.rondo.storage.entry.RowFlags.EMPTY;
import static dev.rondo.storage.entry.RowFlags.EXPIRES;
import static dev.rondo.storage.entry.RowFlags.EXPIRY_SET_EARLIER;
import static dev.rondo.storage.entry.RowFlags.FIELDS_END;
import static dev.rondo.storage.entry.RowFlags.INDEXED_EARLIER;
import static dev.rondo.storage.entry.RowFlags.has;

import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Varint;
import dev.rondo.storage.version.VersionCodec;
import java.util.Objects;

/**
 * Encodes the fields before a row's contents. The first is the row version, one of these constants.
 */
final class RowHeader {
  /** Has the contents; every node can read it. */
  static final int SENT = 1;

  /** The form of {@link #STORED_TREE} in format 1. */
  static final int OLD_TREE = 2;

  /** Has the contents, the time of creation and the size. */
  static final int STORED = 3;

  /** Refers to a tree, see {@link TreeElements}. */
  static final int STORED_TREE = 4;

  /** Refers to a {@link Body} in the table. */
  static final int HEAD = 5;

  /** Refers to a large body. */
  static final int HEAD_OF_LARGE = 6;

  /** Refers to a body in the body log. */
  static final int HEAD_OF_LOGGED = 7;

  /** Refers to a compressed body in the body log. */
  static final int HEAD_OF_COMPRESSED = 8;

  private RowHeader() {}

  /** The row version of a head. */
  static int versionOf(Body body) {
    if (body.isLogged()) {
      return body.isCompressed() ? HEAD_OF_COMPRESSED : HEAD_OF_LOGGED;
    }
    return body.isLarge() ? HEAD_OF_LARGE : HEAD;
  }

  static int sizeOf(StoredRow row) {
    Entry entry = row.entry();
    int flags = RowFlags.of(row);
    int size = 3 + VersionCodec.sizeOf(entry.version());
    size += has(flags, EMPTY) ? 0 : 8;
    size += has(flags, EXPIRES) ? 8 : 0;
    size += has(flags, EXPIRY_SET_EARLIER) ? 8 : 0;
    size += has(flags, INDEXED_EARLIER) ? 8 : 0;
    size += has(flags, FIELDS_END) ? 8 : 0;
    return size;
  }

  static int sizeOfStoredFields(Entry entry) {
    return Varint.sizeOf(entry.createdMillis()) + Varint.sizeOf(entry.elements().weightBytes());
  }

  static void encode(StoredRow row, int rowVersion, ByteCursor into) {
    Entry entry = row.entry();
    int flags = RowFlags.of(row);
    into.put((byte) rowVersion).put((byte) entry.type().code()).put((byte) flags);
    if (rowVersion == STORED_TREE) {
      into.putLong(entry.elements().collection());
    } else if (rowVersion >= HEAD) {
      Body body = Objects.requireNonNull(row.body());
      Varint.write(body.id(), into);
      if (body.isLogged()) {
        Varint.write(body.recordBytes(), into);
      }
      if (body.isCompressed()) {
        Varint.write(body.dictionary(), into);
        Varint.write(body.savedBytes(), into);
      }
    }
    if (rowVersion != SENT) {
      Varint.write(entry.createdMillis(), into);
      Varint.write(entry.elements().weightBytes(), into);
    }
    VersionCodec.encode(entry.version(), into);
    long latest = entry.elements().latestHybridTime();
    if (!has(flags, EMPTY)) {
      into.putLong(latest);
    }
    if (has(flags, EXPIRES)) {
      into.putLong(entry.expireAtMillis());
    }
    if (has(flags, EXPIRY_SET_EARLIER)) {
      into.putLong(entry.expiryHybridTime());
    }
    if (has(flags, INDEXED_EARLIER)) {
      into.putLong(row.indexedExpiryMillis());
    }
    if (has(flags, FIELDS_END)) {
      into.putLong(entry.fieldsEndMillis());
    }
  }
}
