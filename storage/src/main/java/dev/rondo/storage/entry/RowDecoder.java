package dev.rondo.storage.entry;

import static dev.rondo.storage.entry.RowFlags.EMPTY;
import static dev.rondo.storage.entry.RowFlags.EXPIRES;
import static dev.rondo.storage.entry.RowFlags.EXPIRY_SET_AT_LATEST;
import static dev.rondo.storage.entry.RowFlags.EXPIRY_SET_EARLIER;
import static dev.rondo.storage.entry.RowFlags.FIELDS_END;
import static dev.rondo.storage.entry.RowFlags.INDEXED_AT_END;
import static dev.rondo.storage.entry.RowFlags.INDEXED_EARLIER;
import static dev.rondo.storage.entry.RowFlags.has;
import static dev.rondo.storage.entry.RowHeader.HEAD;
import static dev.rondo.storage.entry.RowHeader.HEAD_OF_COMPRESSED;
import static dev.rondo.storage.entry.RowHeader.HEAD_OF_LARGE;
import static dev.rondo.storage.entry.RowHeader.HEAD_OF_LOGGED;
import static dev.rondo.storage.entry.RowHeader.OLD_TREE;
import static dev.rondo.storage.entry.RowHeader.SENT;
import static dev.rondo.storage.entry.RowHeader.STORED;
import static dev.rondo.storage.entry.RowHeader.STORED_TREE;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Varint;
import dev.rondo.storage.tree.PageSource;
import dev.rondo.storage.version.RowVersion;
import dev.rondo.storage.version.VersionCodec;
import java.nio.BufferUnderflowException;
import java.util.function.LongFunction;

/** Decodes rows of every row rowVersion; see {@link RowHeader}. */
final class RowDecoder {
  private enum Mode {
    VERSION_ONLY,
    WHOLE,
    WITH_BODY
  }

  private static final long UNKNOWN = -1;
  private static final ByteCursor NO_BODY = ByteCursor.allocate(0);

  private RowDecoder() {}

  /** Leaves the contents unloaded. */
  static StoredRow versionOnly(ByteCursor from) {
    return decode(from, Mode.VERSION_ONLY, RowDecoder::noPages, NO_BODY, false);
  }

  /** Takes the contents from the rest of the row, or from its tree. A head stays unloaded. */
  static StoredRow whole(ByteCursor from, LongFunction<PageSource> pages) {
    return decode(from, Mode.WHOLE, pages, NO_BODY, false);
  }

  /** Takes the contents from a body. */
  static StoredRow withBody(ByteCursor head, ByteCursor body, boolean borrows) {
    return decode(head, Mode.WITH_BODY, RowDecoder::noPages, body, borrows);
  }

  private static PageSource noPages(long collection) {
    throw new IllegalStateException("no pages are read of collection " + collection);
  }

  /** The sources are separate arguments so that a read allocates no object for them. */
  private static StoredRow decode(
      ByteCursor from,
      Mode mode,
      LongFunction<PageSource> pages,
      ByteCursor bodyBytes,
      boolean borrows) {
    try {
      return decodeRow(from, mode, pages, bodyBytes, borrows);
    } catch (BufferUnderflowException tooShort) {
      throw StoreException.corrupt("row ends early");
    }
  }

  private static StoredRow decodeRow(
      ByteCursor from,
      Mode mode,
      LongFunction<PageSource> pages,
      ByteCursor bodyBytes,
      boolean borrows) {
    int rowVersion = from.get();
    if (rowVersion < SENT || rowVersion > HEAD_OF_COMPRESSED) {
      throw StoreException.corrupt("row of unknown version " + rowVersion);
    }
    boolean isStored = rowVersion >= STORED;
    boolean isHead = rowVersion >= HEAD;
    DataType type = DataType.ofCode(from.get());
    int flags = from.get() & 0xFF;
    long collection = rowVersion == OLD_TREE || rowVersion == STORED_TREE ? from.getLong() : 0;
    long bodyId = isHead ? Varint.read(from) : Body.NO_ID;
    int recordBytes = rowVersion >= HEAD_OF_LOGGED ? Varint.readPositive(from, Body.PART_BYTES) : 0;
    boolean isCompressed = rowVersion == HEAD_OF_COMPRESSED;
    int dictionary =
        isCompressed ? Varint.readPositive(from, Integer.MAX_VALUE) : Body.NO_DICTIONARY;
    int savedBytes = isCompressed ? Varint.readPositive(from, Body.PART_BYTES) : 0;
    long created = isStored ? Varint.read(from) : UNKNOWN;
    long weight = isStored ? Varint.read(from) : UNKNOWN;
    RowVersion version = VersionCodec.decode(from);
    long latest = has(flags, EMPTY) ? 0 : from.getLong();
    long expireAt = has(flags, EXPIRES) ? from.getLong() : Entry.NO_EXPIRY;
    long expirySet =
        has(flags, EXPIRY_SET_EARLIER)
            ? from.getLong()
            : has(flags, EXPIRY_SET_AT_LATEST) ? latest : 0;
    long indexedEarlier = has(flags, INDEXED_EARLIER) ? from.getLong() : StoredRow.NOT_INDEXED;
    long fieldsEnd = has(flags, FIELDS_END) ? from.getLong() : Entry.NO_EXPIRY;
    byte[] patch = isHead ? rest(from) : Patch.NONE;
    Elements elements;
    if (has(flags, EMPTY)) {
      elements = Elements.NONE;
    } else if (mode == Mode.WITH_BODY) {
      elements = BodyCodec.contents(bodyBytes, version.counters(), latest, patch, borrows);
    } else if (mode == Mode.VERSION_ONLY || isHead) {
      long weightBytes = weight == UNKNOWN ? from.remaining() : weight;
      elements = new UnloadedElements(latest, fieldsEnd, collection, weightBytes, patch);
    } else if (collection != 0) {
      elements = TreeElements.decodeRoots(type, collection, from, pages.apply(collection));
    } else {
      elements = ContentsCodec.decode(type, flags, version.counters(), latest, from, false);
    }
    Entry entry =
        created == UNKNOWN
            ? new Entry(type, version, expireAt, expirySet, elements)
            : new Entry(type, version, expireAt, expirySet, created, elements);
    Body body =
        isHead
            ? new Body(
                bodyId, recordBytes, dictionary, savedBytes, rowVersion == HEAD_OF_LARGE, patch)
            : null;
    if (mode == Mode.WHOLE
        && (from.hasRemaining()
            || elements.latestHybridTime() != latest
            || entry.fieldsEndMillis() != fieldsEnd)) {
      throw StoreException.corrupt("row's contents do not fit its version");
    }
    return new StoredRow(
        entry, has(flags, INDEXED_AT_END) ? entry.endMillis() : indexedEarlier, body);
  }

  private static byte[] rest(ByteCursor from) {
    if (!from.hasRemaining()) {
      return Patch.NONE;
    }
    return from.getBytes(from.remaining());
  }
}
