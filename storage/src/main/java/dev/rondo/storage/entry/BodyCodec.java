package dev.rondo.storage.entry;

import static dev.rondo.storage.entry.RowFlags.CONFLICTING;
import static dev.rondo.storage.entry.RowFlags.FIELDS_END;
import static dev.rondo.storage.entry.RowFlags.has;
import static dev.rondo.storage.entry.RowHeader.SENT;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Varint;
import dev.rondo.storage.version.VectorClock;
import dev.rondo.storage.version.VersionCodec;
import java.nio.BufferUnderflowException;

/**
 * Encodes and decodes the {@link Body} of a row: see {@code storage/FORMAT.md}, "Heads and bodies".
 * Pure. Malformed bytes give a {@link StoreException} of kind CORRUPT.
 */
public final class BodyCodec {
  private BodyCodec() {}

  /** How many bytes {@link #encode} writes. */
  public static int sizeOf(long id, Entry entry) {
    return Math.addExact(Varint.sizeOf(id), sizeOfRow(entry));
  }

  /** Encodes the contents of a loaded entry that is no tree. */
  public static void encode(long id, Entry entry, ByteCursor into) {
    Varint.write(id, into);
    encodeRow(entry, into);
  }

  /** Encodes a body into a new array. */
  public static byte[] encode(long id, Entry entry) {
    ByteCursor into = ByteCursor.allocate(sizeOf(id, entry));
    encode(id, entry, into);
    return into.array();
  }

  /** Reads the id at the beginning of a body. */
  public static long decodeId(ByteCursor from) {
    try {
      return Varint.read(from);
    } catch (BufferUnderflowException tooShort) {
      throw StoreException.corrupt("body ends early");
    }
  }

  /** Moves to the end of a body; throws {@link BufferUnderflowException} if it is cut short. */
  public static void skip(ByteCursor from) {
    var _ = decodeId(from);
    var _ = decodeRow(from, VectorClock.EMPTY, true);
  }

  /** The row of a head, with the contents of its body and its patch. */
  public static StoredRow decode(StoredRow head, ByteCursor from) {
    Body body = head.body();
    Entry version = head.entry();
    byte[] patch = body == null ? Patch.NONE : body.patch();
    return head.with(
        contents(
            from,
            version.version().counters(),
            version.elements().latestHybridTime(),
            patch,
            false));
  }

  /**
   * The contents of a body with a patch.
   *
   * @param clock that of the head
   * @param latest the latest hybrid time of the contents, by the head
   * @param borrows see {@link HeadCodec#decodeWithBody}
   */
  static Elements contents(
      ByteCursor from, VectorClock clock, long latest, byte[] patch, boolean borrows) {
    var _ = decodeId(from);
    Elements elements;
    try {
      elements = Patch.apply(patch, decodeRow(from, clock, borrows));
    } catch (BufferUnderflowException tooShort) {
      throw StoreException.corrupt("body or patch ends early");
    }
    if (from.hasRemaining()) {
      throw StoreException.corrupt("body does not end where it should");
    }
    if (elements.latestHybridTime() != latest) {
      throw StoreException.corrupt("a body does not fit its head");
    }
    return elements;
  }

  /** How many bytes {@link #encodeRow} writes. */
  private static int sizeOfRow(Entry entry) {
    int times = has(RowFlags.ofContents(entry), FIELDS_END) ? 16 : 8;
    return Math.toIntExact(
        3 + VersionCodec.sizeOf(entry.version().counters()) + times + ContentsCodec.sizeOf(entry));
  }

  /** Encodes the row in a body: that of an entry with contents, without its expiry. */
  private static void encodeRow(Entry entry, ByteCursor into) {
    if (entry.isTombstone()) {
      throw new IllegalArgumentException("a tombstone has no body");
    }
    int flags = RowFlags.ofContents(entry);
    long latest = entry.elements().latestHybridTime();
    into.put((byte) SENT).put((byte) entry.type().code()).put((byte) flags);
    VersionCodec.encode(entry.version().counters(), into);
    into.putLong(latest);
    if (has(flags, FIELDS_END)) {
      into.putLong(entry.fieldsEndMillis());
    }
    ContentsCodec.encode(entry, latest, into);
  }

  /**
   * Decodes only the contents of the row in a body, which has no expiry.
   *
   * @param ofHead the clock of its head
   * @param borrows see {@link HeadCodec#decodeWithBody}
   */
  private static Elements decodeRow(ByteCursor from, VectorClock ofHead, boolean borrows) {
    int version = from.get();
    DataType type = DataType.ofCode(from.get());
    int flags = from.get() & 0xFF;
    if (version != SENT || has(flags, ~(CONFLICTING | FIELDS_END))) {
      throw StoreException.corrupt("not the row of a body");
    }
    // the contents use only the actors of the clock, which seldom change
    int start = from.position();
    VectorClock clock =
        VersionCodec.skipActorsOf(ofHead, from)
            ? ofHead
            : VersionCodec.decodeCounters(from.position(start));
    long latest = from.getLong();
    if (has(flags, FIELDS_END)) {
      var _ = from.getLong(); // the head has it
    }
    return ContentsCodec.decode(type, flags, clock, latest, from, borrows);
  }
}
