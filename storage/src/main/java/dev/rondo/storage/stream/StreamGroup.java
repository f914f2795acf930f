package dev.rondo.storage.stream;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;

/**
 * The position of a consumer group in its stream: the value of an element {@link StreamKeys#group}.
 *
 * <pre>
 * lastDeliveredId(16) entriesRead(8, signed)
 * </pre>
 *
 * @param lastDeliveredId up to where entries were handed to consumers
 * @param entriesRead how many entries that is from the stream's very first on, or {@link #UNKNOWN}
 */
public record StreamGroup(StreamId lastDeliveredId, long entriesRead) {
  /** The number of entries when it is not known. */
  public static final long UNKNOWN = -1;

  private static final int BYTES = StreamId.BYTES + Long.BYTES;

  /**
   * Reads it.
   *
   * @throws StoreException if the bytes cannot be decoded
   */
  public static StreamGroup decode(byte[] stored) {
    if (stored.length != BYTES) {
      throw StoreException.corrupt("not the state of a stream's group");
    }
    ByteCursor from = ByteCursor.wrap(stored);
    return new StreamGroup(StreamId.read(from), from.getLong());
  }

  public byte[] encode() {
    ByteCursor into = ByteCursor.allocate(BYTES);
    lastDeliveredId.write(into);
    return into.putLong(entriesRead).array();
  }

  /** Merges concurrent values: the further position wins. */
  public StreamGroup merge(StreamGroup other) {
    int order = lastDeliveredId.compareTo(other.lastDeliveredId);
    if (order == 0) {
      return entriesRead >= other.entriesRead ? this : other;
    }
    return order > 0 ? this : other;
  }
}
