package dev.rondo.server.redis.rdb;

import dev.rondo.server.redis.rdb.RestoredValue.HashValue;
import dev.rondo.server.redis.rdb.RestoredValue.ListValue;
import dev.rondo.server.redis.rdb.RestoredValue.SetValue;
import dev.rondo.server.redis.rdb.RestoredValue.SortedSetValue;
import dev.rondo.server.redis.rdb.RestoredValue.StreamValue;
import dev.rondo.server.redis.rdb.RestoredValue.StringValue;
import dev.rondo.storage.stream.StreamConsumer;
import dev.rondo.storage.stream.StreamDelivery;
import dev.rondo.storage.stream.StreamId;
import java.util.List;
import java.util.Map;

/** A 64-bit hash of a value that does not depend on its encoding. Pure. */
public final class ValueDigest {
  private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

  private ValueDigest() {}

  /**
   * The digest of a value. Ignores the order of set members and hash fields. Also ignores the last
   * active time of stream consumers, which Redis 7.0 does not store.
   */
  public static long of(RestoredValue value) {
    return switch (value) {
      case StringValue string -> with(RdbType.STRING, string.bytes());
      case ListValue(var elements) -> inOrder(RdbType.LIST, elements);
      case SetValue(var members) ->
          members.stream().mapToLong(member -> with(RdbType.SET, member)).sum();
      case SortedSetValue(var members) -> members.stream().mapToLong(ValueDigest::ofScored).sum();
      case HashValue(var fields) -> fields.stream().mapToLong(ValueDigest::ofField).sum();
      case StreamValue stream -> ofStream(stream);
    };
  }

  private static long ofScored(Map.Entry<byte[], Double> member) {
    // 0.0 is added so that -0.0 equals 0.0
    long score = Double.doubleToLongBits(member.getValue() + 0.0);
    return with(with(RdbType.SORTED_SET, member.getKey()), score);
  }

  private static long ofField(HashValue.Field field) {
    return with(with(with(RdbType.HASH, field.name()), field.value()), field.expireAtMillis());
  }

  private static long ofStream(StreamValue stream) {
    long digest = with(RdbType.STREAM_1, stream.metadata().lastId());
    digest = with(digest, stream.metadata().entriesAdded());
    digest = with(digest, stream.metadata().maxDeletedId());
    for (Map.Entry<StreamId, List<byte[]>> entry : stream.entries()) {
      digest = inOrder(with(digest, entry.getKey()), entry.getValue());
    }
    long groups = 0;
    for (StreamValue.Group group : stream.groups()) {
      groups += ofGroup(group);
    }
    return with(digest, groups);
  }

  private static long ofGroup(StreamValue.Group group) {
    long digest = with(with(0, group.name()), group.state().lastDeliveredId());
    digest = with(digest, group.state().entriesRead());
    for (Map.Entry<StreamId, StreamDelivery> pending : group.pending()) {
      digest = with(with(digest, pending.getKey()), pending.getValue().consumer());
      digest = with(digest, pending.getValue().deliveredMillis());
      digest = with(digest, pending.getValue().deliveries());
    }
    for (Map.Entry<byte[], StreamConsumer> consumer : group.consumers()) {
      digest = with(with(digest, consumer.getKey()), consumer.getValue().seenMillis());
    }
    return digest;
  }

  private static long inOrder(long digest, List<byte[]> parts) {
    long all = digest;
    for (byte[] part : parts) {
      all = with(all, part);
    }
    return all;
  }

  private static long with(long digest, StreamId id) {
    return with(with(digest, id.millis()), id.sequence());
  }

  private static long with(long digest, byte[] part) {
    return with(with(digest, part.length), Crc64.of(part, 0, part.length));
  }

  private static long with(long digest, long part) {
    long mixed = (digest ^ part) * MULTIPLIER;
    return (mixed ^ mixed >>> 32) * MULTIPLIER + Long.rotateLeft(digest, 17);
  }
}
