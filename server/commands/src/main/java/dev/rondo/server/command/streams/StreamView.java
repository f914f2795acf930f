package dev.rondo.server.command.streams;

import dev.rondo.server.command.TypeChecks;
import dev.rondo.server.command.replies.LazyList;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.SingleElement;
import dev.rondo.storage.entry.WorkMemory;
import dev.rondo.storage.stream.StreamGroup;
import dev.rondo.storage.stream.StreamId;
import dev.rondo.storage.stream.StreamKeys;
import dev.rondo.storage.stream.StreamMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads an entry's elements as a stream. Nothing is copied, so a call costs O(log n) plus the size
 * of its result.
 *
 * <p>Siblings from concurrent writes are merged: for monotonic values the higher one wins,
 * otherwise the later one.
 */
final class StreamView {
  /** A stream that does not exist. */
  static final StreamView NONE = new StreamView(null);

  private final @Nullable MapElements elements;
  private final int firstEntry;
  private final int endOfEntries;

  private StreamView(@Nullable MapElements elements) {
    this.elements = elements;
    this.firstEntry = elements == null ? 0 : place(elements, StreamKeys.entries());
    this.endOfEntries =
        elements == null ? 0 : place(elements, StreamKeys.endOf(StreamKeys.entries()));
  }

  /**
   * The stream an entry holds; {@link #NONE} for no entry.
   *
   * @throws dev.rondo.server.command.CommandException WRONGTYPE when it holds something else
   */
  static StreamView of(@Nullable Entry entry) {
    MapElements elements = TypeChecks.collectionOrNull(entry, DataType.STREAM);
    return elements == null ? NONE : new StreamView(elements);
  }

  /** Whether the stream exists, even if it is empty. */
  boolean exists() {
    return elements != null;
  }

  /** How many entries there are. */
  int length() {
    return endOfEntries - firstEntry;
  }

  StreamMetadata metadata() {
    int place = elements == null ? -1 : elements.indexOf(StreamKeys.metadata());
    StreamMetadata stored =
        place < 0
            ? StreamMetadata.NONE
            : merged(elements().element(place), StreamMetadata::decode, StreamMetadata::merge);
    StreamId highest = length() == 0 ? StreamId.MIN : id(length() - 1);
    return new StreamMetadata(
        StreamId.max(stored.lastId(), highest),
        Math.max(stored.entriesAdded(), length()),
        stored.maxDeletedId());
  }

  /** The id of the lowest entry, {@link StreamId#MIN} without entries. */
  StreamId firstId() {
    return length() == 0 ? StreamId.MIN : id(0);
  }

  /** The id of the i-th entry in ascending order. */
  StreamId id(int i) {
    return StreamKeys.id(elements().key(firstEntry + i));
  }

  /** The i-th entry in ascending order. */
  StreamEntry entry(int i) {
    return new StreamEntry(id(i), elements().value(firstEntry + i));
  }

  /** The entry with an id; null when there is none. */
  @Nullable StreamEntry find(StreamId id) {
    byte[] stored = elements == null ? null : elements.get(StreamKeys.entry(id));
    return stored == null ? null : new StreamEntry(id, stored);
  }

  boolean contains(StreamId id) {
    return elements != null && elements.contains(StreamKeys.entry(id));
  }

  /** How many entries are lower than an id. */
  int countBelow(StreamId id) {
    return elements == null ? 0 : place(elements, StreamKeys.entry(id)) - firstEntry;
  }

  /**
   * Entries from one id to another, both included.
   *
   * @param count the maximum number of entries, taken from the end if reversed; 0 for all
   */
  List<StreamEntry> range(StreamId from, StreamId to, long count, boolean reversed) {
    List<StreamEntry> entries = new ArrayList<>();
    for (StreamEntry entry : lazyRange(from, to, count, reversed)) {
      entries.add(entry.kept());
    }
    return entries;
  }

  /** As {@link #range}; usable only as long as the stream is. */
  List<StreamEntry> lazyRange(StreamId from, StreamId to, long count, boolean reversed) {
    int begin = countBelow(from);
    StreamId behind = to.nextOrNull();
    int end = behind == null ? length() : countBelow(behind);
    long found = Math.max(0, end - begin);
    int taken = (int) (count > 0 ? Math.min(count, found) : found);
    return new LazyList<>(taken, i -> entry(reversed ? end - 1 - i : begin + i));
  }

  /** Entries above an id; as {@link #range}. */
  List<StreamEntry> after(StreamId id, long count) {
    StreamId next = id.nextOrNull();
    return next == null ? List.of() : range(next, StreamId.MAX, count, false);
  }

  /** How many groups there are. */
  int groupCount() {
    return elements == null ? 0 : Span.of(elements, StreamKeys.groups()).size();
  }

  /** All groups in the order of their names. */
  List<GroupView> groups() {
    List<GroupView> groups = new ArrayList<>();
    if (elements != null) {
      Span span = Span.of(elements, StreamKeys.groups());
      for (int place = span.from(); place < span.to(); place++) {
        groups.add(group(elements, place));
      }
    }
    return groups;
  }

  /** A group; null when there is none of this name. */
  @Nullable GroupView group(byte[] name) {
    int place = elements == null ? -1 : elements.indexOf(StreamKeys.group(name));
    return place < 0 ? null : group(elements(), place);
  }

  private static GroupView group(MapElements elements, int place) {
    return new GroupView(
        elements,
        StreamKeys.groupName(elements.key(place)),
        merged(elements.element(place), StreamGroup::decode, StreamGroup::merge));
  }

  /** The keys of all elements of a group, including leftovers, except the group's own. */
  List<byte[]> keysOfGroup(byte[] name) {
    List<byte[]> keys = new ArrayList<>();
    if (elements != null) {
      for (byte[] prefix :
          List.of(StreamKeys.consumers(name), StreamKeys.owned(name), StreamKeys.pending(name))) {
        Span span = Span.of(elements, prefix);
        for (int place = span.from(); place < span.to(); place++) {
          keys.add(WorkMemory.kept(elements.key(place)));
        }
      }
    }
    return keys;
  }

  private MapElements elements() {
    if (elements == null) {
      throw new IndexOutOfBoundsException("a missing stream has no entries");
    }
    return elements;
  }

  /** The position of a key, or its insertion point. */
  static int place(MapElements elements, byte[] key) {
    int found = elements.indexOf(key);
    return found >= 0 ? found : -found - 1;
  }

  /** The merged value of an element's siblings. */
  static <T> T merged(SingleElement element, Function<byte[], T> decode, BinaryOperator<T> merge) {
    T value = decode.apply(element.value(0));
    for (int i = 1; i < element.siblings(); i++) {
      value = merge.apply(value, decode.apply(element.value(i)));
    }
    return value;
  }

  /**
   * The elements whose keys have a common prefix.
   *
   * @param from the index of the first
   * @param to the index after the last
   */
  record Span(int from, int to) {
    static Span of(MapElements elements, byte[] prefix) {
      return new Span(place(elements, prefix), place(elements, StreamKeys.endOf(prefix)));
    }

    int size() {
      return to - from;
    }
  }
}
