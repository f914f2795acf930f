package dev.rondo.storage.table;

import dev.rondo.storage.key.Key;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Set;

/**
 * The rows of {@code meta} that name pages which no row of the table has: those of a draft, or the
 * parts of a large body. A mark is written before the first page, and deleted together with its
 * pages, or in the batch that has its row.
 */
public final class DraftMarks {
  private static final byte[] FIRST = "draft".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] END = "drafu".getBytes(StandardCharsets.US_ASCII);

  private DraftMarks() {}

  public static byte[] key(Key physical, long collection) {
    byte[] prefix = PageKeys.prefix(physical, collection);
    return ByteBuffer.allocate(FIRST.length + prefix.length).put(FIRST).put(prefix).array();
  }

  /** Deletes the drafts that a crash has left, except the collections that the log gave to rows. */
  public static void discardAll(Table table, Set<Long> attached) {
    var unused =
        table.walkUntil(
            Family.META,
            END,
            marks -> {
              for (marks.seek(FIRST); marks.isValid(); marks.next()) {
                if (!attached.contains(collectionOf(marks.key()))) {
                  discard(table, marks.key());
                }
              }
              return true;
            });
  }

  /** Deletes all marks; their pages are the caller's business. */
  public static void deleteAll(Table.Batch batch) {
    batch.deleteRange(Family.META, FIRST, END);
  }

  /** Deletes a mark and its pages. */
  public static void discard(Table table, byte[] mark) {
    byte[] first = Arrays.copyOfRange(mark, FIRST.length, mark.length);
    byte[] end = first.clone();
    ByteBuffer.wrap(end).putLong(end.length - Long.BYTES, collectionOf(mark) + 1);
    table.write(
        batch -> {
          batch.deleteRange(Family.PAGES, first, end);
          batch.delete(Family.META, mark);
        });
  }

  private static long collectionOf(byte[] mark) {
    return ByteBuffer.wrap(mark).getLong(mark.length - Long.BYTES);
  }
}
