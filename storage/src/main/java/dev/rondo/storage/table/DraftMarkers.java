package dev.rondo.storage.table;

import dev.rondo.storage.key.Key;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Set;

/**
 * The rows of {@code meta} that name pages which no row of the table has: those of a draft, or the
 * parts of a large body. A marker is written before the first page, and deleted together with its
 * pages, or in the batch that has its row.
 */
public final class DraftMarkers {
  private static final byte[] FIRST = "draft".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] END = "drafu".getBytes(StandardCharsets.US_ASCII);

  private DraftMarkers() {}

  public static byte[] key(Key physical, long collection) {
    byte[] prefix = PageKeys.prefix(physical, collection);
    return ByteBuffer.allocate(FIRST.length + prefix.length).put(FIRST).put(prefix).array();
  }

  /** Deletes the drafts that a crash has left, except the collections that the log gave to rows. */
  public static void discardAll(Table table, Set<Long> attached) {
    var _ =
        table.walkUntil(
            Family.META,
            END,
            markers -> {
              for (markers.seek(FIRST); markers.isValid(); markers.next()) {
                if (!attached.contains(collectionOf(markers.key()))) {
                  discard(table, markers.key());
                }
              }
              return true;
            });
  }

  /** Deletes all markers; their pages are the caller's business. */
  public static void deleteAll(Table.Batch batch) {
    batch.deleteRange(Family.META, FIRST, END);
  }

  /** Deletes a marker and its pages. */
  public static void discard(Table table, byte[] marker) {
    byte[] first = Arrays.copyOfRange(marker, FIRST.length, marker.length);
    byte[] end = first.clone();
    ByteBuffer.wrap(end).putLong(end.length - Long.BYTES, collectionOf(marker) + 1);
    table.write(batch -> {
      batch.deleteRange(Family.PAGES, first, end);
      batch.delete(Family.META, marker);
    });
  }

  private static long collectionOf(byte[] marker) {
    return ByteBuffer.wrap(marker).getLong(marker.length - Long.BYTES);
  }
}
