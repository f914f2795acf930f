package dev.rondo.storage.stream;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;

/**
 * A stream's metadata: the value of its element {@link StreamKeys#metadata}.
 *
 * <pre>
 * lastId(16) entriesAdded(8) maxDeletedId(16)
 * </pre>
 *
 * @param lastId the highest id ever given to an entry
 * @param entriesAdded how many entries were ever added
 * @param maxDeletedId the highest id of an entry that was deleted one by one
 */
public record StreamMetadata(StreamId lastId, long entriesAdded, StreamId maxDeletedId) {
  private static final int BYTES = 2 * StreamId.BYTES + Long.BYTES;

  /** The metadata of a stream that never had an entry. */
  public static final StreamMetadata NONE = new StreamMetadata(StreamId.MIN, 0, StreamId.MIN);

  /**
   * Reads them.
   *
   * @throws StoreException if the bytes cannot be decoded
   */
  public static StreamMetadata decode(byte[] stored) {
    if (stored.length != BYTES) {
      throw StoreException.corrupt("not the figures of a stream");
    }
    ByteCursor from = ByteCursor.wrap(stored);
    return new StreamMetadata(StreamId.read(from), from.getLong(), StreamId.read(from));
  }

  public byte[] encode() {
    ByteCursor into = ByteCursor.allocate(BYTES);
    lastId.write(into);
    into.putLong(entriesAdded);
    maxDeletedId.write(into);
    return into.array();
  }

  /** Merges concurrent values: the maximum of each, so that none decreases. */
  public StreamMetadata merge(StreamMetadata other) {
    return new StreamMetadata(
        StreamId.max(lastId, other.lastId),
        Math.max(entriesAdded, other.entriesAdded),
        StreamId.max(maxDeletedId, other.maxDeletedId));
  }
}
