package dev.rondo.server.command.streams;

import dev.rondo.storage.stream.StreamGroup;
import dev.rondo.storage.stream.StreamId;
import dev.rondo.storage.stream.StreamMetadata;
import java.util.OptionalLong;

/**
 * Computes how many entries a group has read, and its lag, as far as Redis can (Redis command page
 * XINFO GROUPS, "Consumer group lag").
 */
final class StreamCounters {
  private StreamCounters() {}

  /** How many entries a group has not read yet; empty when that is not known. */
  static OptionalLong lag(StreamView stream, StreamGroup group) {
    long added = stream.metadata().entriesAdded();
    if (added == 0 || stream.length() == 0) {
      return OptionalLong.of(0);
    }
    if (group.lastDeliveredId().isBefore(stream.firstId())
        && stream.metadata().maxDeletedId().isBefore(stream.firstId())) {
      return OptionalLong.of(stream.length());
    }
    if (group.entriesRead() != StreamGroup.UNKNOWN
        && !hasDeletedFrom(stream, group.lastDeliveredId())) {
      return OptionalLong.of(added - group.entriesRead());
    }
    long read = entriesUpTo(stream, group.lastDeliveredId());
    return read == StreamGroup.UNKNOWN ? OptionalLong.empty() : OptionalLong.of(added - read);
  }

  /** The state of a group after one more entry is delivered. */
  static StreamGroup advance(StreamView stream, StreamGroup group, StreamId to) {
    long read = group.entriesRead();
    StreamId from = group.lastDeliveredId();
    // entries that were trimmed or deleted between the two ids count as read
    if (read != StreamGroup.UNKNOWN
        && !from.isBefore(stream.firstId())
        && !hasDeletedFrom(stream, from)) {
      read++;
    } else if (stream.metadata().entriesAdded() != 0) {
      read = entriesUpTo(stream, to);
    }
    return new StreamGroup(to, read);
  }

  /** Whether an entry may be missing between an id and the end. */
  private static boolean hasDeletedFrom(StreamView stream, StreamId start) {
    StreamId deleted = stream.metadata().maxDeletedId();
    return stream.length() > 0 && !deleted.equals(StreamId.MIN) && !start.isAfter(deleted);
  }

  /** How many entries were ever added up to an id, or {@link StreamGroup#UNKNOWN}. */
  private static long entriesUpTo(StreamView stream, StreamId id) {
    StreamMetadata metadata = stream.metadata();
    if (metadata.entriesAdded() == 0) {
      return 0;
    }
    int order = id.compareTo(metadata.lastId());
    if (stream.length() == 0 && order <= 0) {
      return metadata.entriesAdded();
    }
    if (!id.equals(StreamId.MIN) && id.isBefore(metadata.maxDeletedId())) {
      return StreamGroup.UNKNOWN;
    }
    if (order >= 0) {
      return order == 0 ? metadata.entriesAdded() : StreamGroup.UNKNOWN;
    }
    StreamId first = stream.firstId();
    StreamId deleted = metadata.maxDeletedId();
    if (deleted.equals(StreamId.MIN) || deleted.isBefore(first)) {
      if (id.isBefore(first)) {
        return metadata.entriesAdded() - stream.length();
      }
      if (id.equals(first)) {
        return metadata.entriesAdded() - stream.length() + 1;
      }
    }
    return StreamGroup.UNKNOWN;
  }
}
