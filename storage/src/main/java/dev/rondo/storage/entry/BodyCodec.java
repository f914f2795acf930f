package dev.rondo.storage.entry;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.Varint;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * Encodes and decodes the {@link Body} of a row: see {@code storage/FORMAT.md}, "Heads and bodies".
 * Pure. Malformed bytes give a {@link StoreException} of kind CORRUPT.
 */
public final class BodyCodec {
  private BodyCodec() {}

  /** How many bytes {@link #encode} writes. */
  public static int sizeOf(long id, Entry entry) {
    return Math.addExact(Varint.sizeOf(id), EntryCodec.sizeOf(withoutExpiry(entry)));
  }

  /** Encodes the contents of a loaded entry that is no tree. */
  public static void encode(long id, Entry entry, ByteBuffer into) {
    Varint.write(id, into);
    EntryCodec.encode(withoutExpiry(entry), into);
  }

  /** As the other method, in an array of its own. */
  public static byte[] encode(long id, Entry entry) {
    ByteBuffer into = ByteBuffer.allocate(sizeOf(id, entry));
    encode(id, entry, into);
    return into.array();
  }

  private static StoredRow withoutExpiry(Entry entry) {
    return StoredRow.of(
        new Entry(entry.type(), entry.clock(), Entry.NO_EXPIRY, 0, 0, entry.elements()));
  }

  /** Reads the id at the beginning of a body. */
  public static long decodeId(ByteBuffer from) {
    try {
      return Varint.read(from);
    } catch (BufferUnderflowException tooShort) {
      throw StoreException.corrupt("body ends early");
    }
  }

  /** The row of a head, with the contents of its body and its patch. */
  public static StoredRow decode(StoredRow head, ByteBuffer from) {
    return decode(head, from, false);
  }

  /**
   * As the other method.
   *
   * @param borrows whether long values stay in the buffer's array instead of being copied; see
   *     {@link Entry#isBorrowed}
   */
  public static StoredRow decode(StoredRow head, ByteBuffer from, boolean borrows) {
    var unused = decodeId(from);
    Body body = head.body();
    Elements elements;
    try {
      elements = EntryCodec.decodeBody(from, borrows);
      elements = body == null ? elements : body.patched(elements);
    } catch (BufferUnderflowException tooShort) {
      throw StoreException.corrupt("body or patch ends early");
    }
    if (elements.latestHybridTime() != head.entry().elements().latestHybridTime()) {
      throw StoreException.corrupt("a body does not fit its head");
    }
    return head.with(elements);
  }
}
