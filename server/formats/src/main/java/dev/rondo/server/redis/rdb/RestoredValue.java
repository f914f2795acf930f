package dev.rondo.server.redis.rdb;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.stream.StreamConsumer;
import dev.rondo.storage.stream.StreamDelivery;
import dev.rondo.storage.stream.StreamGroup;
import dev.rondo.storage.stream.StreamId;
import dev.rondo.storage.stream.StreamMetadata;
import java.util.List;
import java.util.Map;

/**
 * A value in a DUMP payload. The arrays in it are those made by the reader, or given to the writer,
 * and not copies; they must not be changed.
 */
public sealed interface RestoredValue {
  /** A string. */
  final class StringValue implements RestoredValue {
    private final byte[] bytes;

    public StringValue(byte[] bytes) {
      this.bytes = bytes;
    }

    /** The string's bytes. */
    public byte[] bytes() {
      return bytes;
    }
  }

  /** A list: its elements from the first to the last. At least one. */
  record ListValue(List<byte[]> elements) implements RestoredValue {}

  /** A set: its members, each once. At least one. */
  record SetValue(List<byte[]> members) implements RestoredValue {}

  /** A sorted set: its members, each once, with their scores, which are not NaN. At least one. */
  record SortedSetValue(List<Map.Entry<byte[], Double>> members) implements RestoredValue {}

  /** A hash: its fields, each once. At least one. */
  record HashValue(List<Field> fields) implements RestoredValue {
    /**
     * A field of a hash.
     *
     * @param expireAtMillis {@link dev.rondo.storage.entry.Entry#NO_EXPIRY} for never
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Field(byte[] name, byte[] value, long expireAtMillis) {
      /** Whether the field expires some time. */
      public boolean hasExpiry() {
        return expireAtMillis != Entry.NO_EXPIRY;
      }
    }

    /** Whether some field expires. */
    public boolean hasExpiries() {
      return fields.stream().anyMatch(Field::hasExpiry);
    }
  }

  /**
   * A stream.
   *
   * @param entries in ascending order, each with alternating fields and values
   */
  record StreamValue(
      List<Map.Entry<StreamId, List<byte[]>>> entries, StreamMetadata metadata, List<Group> groups)
      implements RestoredValue {
    /**
     * A consumer group.
     *
     * @param pending in ascending order; their consumers are among the consumers
     * @param consumers in the order of their names
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Group(
        byte[] name,
        StreamGroup state,
        List<Map.Entry<StreamId, StreamDelivery>> pending,
        List<Map.Entry<byte[], StreamConsumer>> consumers) {}
  }
}
