package dev.rondo.server.backup;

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
}
