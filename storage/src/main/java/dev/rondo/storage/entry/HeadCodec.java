package dev.rondo.storage.entry;

import static dev.rondo.storage.entry.RowHeader.HEAD;
import static dev.rondo.storage.entry.RowHeader.STORED;
import static dev.rondo.storage.entry.RowHeader.STORED_TREE;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;

/**
 * Encodes and decodes heads: rows without their contents, which are in a {@link Body}. A short row
 * takes the place of its head. Pure. Malformed bytes give a {@link StoreException} of kind CORRUPT.
 */
public final class HeadCodec {

  /**
   * The most that a head or a short row takes. Only a clock of thousands of nodes would not fit.
   */
  public static final int MAX_HEAD_BYTES = Character.MAX_VALUE;

  /** Measuring a head would take half as long as encoding it. */
  private static final ThreadLocal<ByteCursor> SCRATCH =
      ThreadLocal.withInitial(() -> ByteCursor.allocate(MAX_HEAD_BYTES));

  private HeadCodec() {}

  /**
   * Encodes a row without its contents, for {@link EntryCodec#decodeVersion}. Of a row with a body,
   * this is what the table has.
   */
  public static byte[] encode(StoredRow row) {
    ByteCursor into = SCRATCH.get().clear();
    Body body = row.body();
    if (body == null) {
      RowHeader.encode(row, row.entry().elements().collection() == 0 ? STORED : STORED_TREE, into);
    } else {
      RowHeader.encode(row, RowHeader.versionOf(body), into);
      into.put(body.patch());
    }
    return into.written();
  }

  /** As {@link StoredRowCodec#encode}, for a row that {@linkplain Body#isShort is short}. */
  public static byte[] encodeShortRow(StoredRow row) {
    ByteCursor into = SCRATCH.get().clear();
    StoredRowCodec.encode(row, into);
    return into.written();
  }

  /** Whether the encoded row at a buffer's position is a head. */
  public static boolean isHead(ByteCursor row) {
    return row.duplicate().get() >= HEAD;
  }

  /**
   * Decodes a version with the contents of its body.
   *
   * @param borrows whether long values stay in the body's array instead of being copied; see {@link
   *     Entry#isBorrowed}
   */
  public static StoredRow decodeWithBody(ByteCursor version, ByteCursor body, boolean borrows) {
    return RowDecoder.withBody(version, body, borrows);
  }
}
