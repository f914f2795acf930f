package dev.rondo.storage.entry;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.Varint;
import dev.rondo.storage.version.VectorClock;
import java.nio.BufferUnderflowException;

/**
 * Encodes and decodes the {@link Body} of a row: see {@code storage/FORMAT.md}, "Heads and bodies".
 * Pure. Malformed bytes give a {@link StoreException} of kind CORRUPT.
 */
public final class BodyCodec {
  private BodyCodec() {}

  /** How many bytes {@link #encode} writes. */
  public static int sizeOf(long id, Entry entry) {
    return Math.addExact(Varint.sizeOf(id), EntryCodec.sizeOfBody(entry));
  }

  /** Encodes the contents of a loaded entry that is no tree. */
  public static void encode(long id, Entry entry, ByteCursor into) {
    Varint.write(id, into);
    EntryCodec.encodeBody(entry, into);
  }

  /** As the other method, in an array of its own. */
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
    var unusedId = decodeId(from);
    var unused = EntryCodec.decodeBody(from, VectorClock.EMPTY, true);
  }

  /** The row of a head, with the contents of its body and its patch. */
  public static StoredRow decode(StoredRow head, ByteCursor from) {
    Body body = head.body();
    Entry version = head.entry();
    byte[] patch = body == null ? Patch.NONE : body.patch();
    return head.with(
        contents(from, version.clock(), version.elements().latestHybridTime(), patch, false));
  }

  /**
   * The contents of a body with a patch.
   *
   * @param clock that of the head
   * @param latest the latest hybrid time of the contents, by the head
   * @param borrows see {@link EntryCodec#decodeWithBody}
   */
  static Elements contents(
      ByteCursor from, VectorClock clock, long latest, byte[] patch, boolean borrows) {
    var unused = decodeId(from);
    Elements elements;
    try {
      elements = Patch.apply(patch, EntryCodec.decodeBody(from, clock, borrows));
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
}
