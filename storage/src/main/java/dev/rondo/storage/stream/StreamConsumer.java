package dev.rondo.storage.stream;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.bytes.ByteCursor;

/**
 * The activity times of a group's consumer: the value of an element {@link StreamKeys#consumer}.
 *
 * <pre>
 * seenMillis(8) activeMillis(8, signed)
 * </pre>
 *
 * @param seenMillis when it last asked for something, in milliseconds since 1970
 * @param activeMillis when it last got something, or {@link #NEVER}
 */
public record StreamConsumer(long seenMillis, long activeMillis) {
  /** The active time of a consumer that never received an entry. */
  public static final long NEVER = -1;

  private static final int BYTES = 2 * Long.BYTES;

  /**
   * Reads it.
   *
   * @throws StoreException if the bytes cannot be decoded
   */
  public static StreamConsumer decode(byte[] stored) {
    if (stored.length != BYTES) {
      throw StoreException.corrupt("not the state of a stream's consumer");
    }
    ByteCursor from = ByteCursor.wrap(stored);
    return new StreamConsumer(from.getLong(), from.getLong());
  }

  public byte[] encode() {
    return ByteCursor.allocate(BYTES).putLong(seenMillis).putLong(activeMillis).array();
  }

  /** Merges concurrent values: the later times win. */
  public StreamConsumer merge(StreamConsumer other) {
    return new StreamConsumer(
        Math.max(seenMillis, other.seenMillis), Math.max(activeMillis, other.activeMillis));
  }
}
