package dev.rondo.storage.stream;

import dev.rondo.storage.bytes.ByteCursor;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The id of a stream's entry: a time and a number, both unsigned (Redis manual, "Streams").
 *
 * @param millis usually milliseconds since 1970
 * @param sequence distinguishes entries with the same time
 */
public record StreamId(long millis, long sequence) implements Comparable<StreamId> {
  /** How many bytes an id takes in element keys and values. */
  public static final int BYTES = 2 * Long.BYTES;

  /** The lowest id, which no entry has. */
  public static final StreamId MIN = new StreamId(0, 0);

  /** The highest id. */
  public static final StreamId MAX = new StreamId(-1, -1);

  /** Reads an id, as {@link #write} writes it. */
  static StreamId read(ByteCursor from) {
    return new StreamId(from.getLong(), from.getLong());
  }

  /** Writes both numbers, big-endian: ascending bytes are ascending ids. */
  void write(ByteCursor into) {
    into.putLong(millis).putLong(sequence);
  }

  @Override
  public int compareTo(StreamId other) {
    int byTime = Long.compareUnsigned(millis, other.millis);
    return byTime != 0 ? byTime : Long.compareUnsigned(sequence, other.sequence);
  }

  public boolean isAfter(StreamId other) {
    return compareTo(other) > 0;
  }

  public boolean isBefore(StreamId other) {
    return compareTo(other) < 0;
  }

  /** The higher one of two. */
  public static StreamId max(StreamId one, StreamId other) {
    return one.isAfter(other) ? one : other;
  }

  /** The next higher id; null after the highest. */
  public @Nullable StreamId nextOrNull() {
    if (sequence != -1) {
      return new StreamId(millis, sequence + 1);
    }
    return millis == -1 ? null : new StreamId(millis + 1, 0);
  }

  /** The next lower id; null before the lowest. */
  public @Nullable StreamId previousOrNull() {
    if (sequence != 0) {
      return new StreamId(millis, sequence - 1);
    }
    return millis == 0 ? null : new StreamId(millis - 1, -1);
  }

  /** {@code millis-sequence}, as clients see it. */
  @Override
  public String toString() {
    return Long.toUnsignedString(millis) + '-' + Long.toUnsignedString(sequence);
  }

  /** The bytes of {@link #toString}. */
  public byte[] toText() {
    return toString().getBytes(StandardCharsets.ISO_8859_1);
  }
}
