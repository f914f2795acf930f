package dev.rondo.server.tools.restore;

import dev.rondo.storage.key.Key;
import java.io.IOException;

/**
 * The node or cluster that a backup is restored into. Rows are as {@link
 * dev.rondo.storage.entry.EntryCodec} writes them. Writes may be in flight until {@link #drain}.
 */
public interface RestoreTarget {
  /** Puts a key, unless the target keeps what it has. */
  void put(Key key, byte[] row) throws IOException;

  /** Puts the first part of a key, and returns false if it was not written. */
  boolean begin(Key key, byte[] row) throws IOException;

  /**
   * Adds a part to a key whose first part was put; see {@code SavedParts}.
   *
   * @param before how many elements the earlier parts have
   */
  void append(Key key, byte[] row, int before) throws IOException;

  /** All parts of a key have arrived: it gets this expiry, unless the target keeps its TTLs. */
  void finish(Key key, long expireAtMillis) throws IOException;

  /** Waits for all writes, and returns how many keys were written. */
  long drain() throws IOException;

  /** A target that keeps all its keys, so that a backup is only counted. */
  class None implements RestoreTarget {
    @Override
    public void put(Key key, byte[] row) {}

    @Override
    public boolean begin(Key key, byte[] row) {
      return false;
    }

    @Override
    public void append(Key key, byte[] row, int before) {
      throw new IllegalStateException("no first part was put");
    }

    @Override
    public void finish(Key key, long expireAtMillis) {
      throw new IllegalStateException("no first part was put");
    }

    @Override
    public long drain() {
      return 0;
    }
  }
}
