package dev.rondo.storage.entry;

/** The bits that say which optional fields an encoded row has. */
final class RowFlags {
  static final int EMPTY = 1;
  static final int EXPIRES = 1 << 1;
  static final int EXPIRY_SET_AT_LATEST = 1 << 2;
  static final int EXPIRY_SET_EARLIER = 1 << 3;
  static final int INDEXED_AT_END = 1 << 4;
  static final int INDEXED_EARLIER = 1 << 5;
  static final int CONFLICTING = 1 << 6;
  static final int FIELDS_END = 1 << 7;

  private RowFlags() {}

  static int of(StoredRow row) {
    Entry entry = row.entry();
    int flags = ofContents(entry) | (entry.hasExpiry() ? EXPIRES : 0);
    if (entry.expiryHybridTime() != 0) {
      boolean atLatest = entry.expiryHybridTime() == entry.elements().latestHybridTime();
      flags |= atLatest ? EXPIRY_SET_AT_LATEST : EXPIRY_SET_EARLIER;
    }
    if (row.isIndexed()) {
      boolean atEnd = row.indexedExpiryMillis() == entry.endMillis();
      flags |= atEnd ? INDEXED_AT_END : INDEXED_EARLIER;
    }
    return flags;
  }

  static int ofContents(Entry entry) {
    return (entry.isTombstone() ? EMPTY : 0)
        | (entry.elements() instanceof ConflictingElements ? CONFLICTING : 0)
        | (entry.fieldsEndMillis() != Entry.NO_EXPIRY ? FIELDS_END : 0);
  }

  static boolean has(int flags, int flag) {
    return (flags & flag) != 0;
  }
}
