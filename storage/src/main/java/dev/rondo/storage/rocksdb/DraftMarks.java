package dev.rondo.storage.rocksdb;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.key.Key;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Set;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * The rows of {@code meta} that name trees which no row of the table has. A mark is written before
 * the first page of a {@link TreeDraft}, and deleted together with its pages, or in the batch that
 * has its row.
 */
final class DraftMarks {
  static final byte[] FIRST = "draft".getBytes(StandardCharsets.US_ASCII);
  static final byte[] END = "drafu".getBytes(StandardCharsets.US_ASCII);

  private DraftMarks() {}

  static byte[] key(Key physical, long collection) {
    byte[] prefix = TreePages.prefix(physical, collection);
    return ByteBuffer.allocate(FIRST.length + prefix.length).put(FIRST).put(prefix).array();
  }

  /** Deletes the drafts that a crash has left, except the collections that the log gave to rows. */
  static void discardAll(RocksFiles files, Set<Long> attached) {
    var unused =
        files.walkUntil(
            files.meta(),
            END,
            marks -> {
              for (marks.seek(FIRST); marks.isValid(); marks.next()) {
                if (!attached.contains(collectionOf(marks.key()))) {
                  discard(files, marks.key());
                }
              }
              return true;
            });
  }

  /** Deletes a mark and its pages. */
  static void discard(RocksFiles files, byte[] mark) {
    byte[] first = Arrays.copyOfRange(mark, FIRST.length, mark.length);
    byte[] end = first.clone();
    ByteBuffer.wrap(end).putLong(end.length - Long.BYTES, collectionOf(mark) + 1);
    try (WriteBatch batch = new WriteBatch()) {
      batch.deleteRange(files.pages(), first, end);
      batch.delete(files.meta(), mark);
      files.write(batch);
    } catch (RocksDBException e) {
      throw StoreException.io("cannot delete a draft: " + e.getMessage(), e);
    }
  }

  private static long collectionOf(byte[] mark) {
    return ByteBuffer.wrap(mark).getLong(mark.length - Long.BYTES);
  }
}
