package dev.rondo.server.admin.backup;

import java.io.IOException;
import java.util.List;

/** The node or cluster that a backup is restored into. */
public interface RestoreTarget {
  /** A key and its row, as {@link dev.rondo.storage.entry.EntryCodec} writes it. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Row(byte[] key, byte[] row) {
    /** How many bytes it takes on its way, about. */
    long bytes() {
      return key.length + row.length + 64L;
    }
  }

  /**
   * Puts keys into a database. May be called again with the same keys.
   *
   * @return how many were written; the others have been written later than the backup's
   * @throws IOException when the target does not take them, whatever is tried
   */
  int put(int database, List<Row> batch) throws IOException, InterruptedException;

  /** Puts the first part of a key, and returns false if the target has a later version. */
  default boolean begin(int database, Row first) throws IOException, InterruptedException {
    return put(database, List.of(first)) > 0;
  }

  /**
   * Adds a part to a key whose first part was put; see {@link SavedParts}.
   *
   * @param before how many elements the earlier parts have
   */
  void append(int database, Row part, int before) throws IOException, InterruptedException;

  /** All parts of a key have arrived: it gets its expiry. */
  void finish(int database, byte[] key, long expireAtMillis)
      throws IOException, InterruptedException;

  /** A target that keeps all its keys, so that a backup is only counted. */
  class None implements RestoreTarget {
    @Override
    public int put(int database, List<Row> batch) {
      return 0;
    }

    @Override
    public void append(int database, Row part, int before) {
      throw new IllegalStateException("no first part was put");
    }

    @Override
    public void finish(int database, byte[] key, long expireAtMillis) {
      throw new IllegalStateException("no first part was put");
    }
  }
}
