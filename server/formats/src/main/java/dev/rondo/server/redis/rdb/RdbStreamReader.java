package dev.rondo.server.redis.rdb;

import dev.rondo.server.redis.rdb.RestoredValue.StreamValue;
import dev.rondo.server.redis.syntax.InvalidValueException;
import dev.rondo.server.redis.syntax.Numbers;
import dev.rondo.storage.stream.StreamConsumer;
import dev.rondo.storage.stream.StreamDelivery;
import dev.rondo.storage.stream.StreamGroup;
import dev.rondo.storage.stream.StreamId;
import dev.rondo.storage.stream.StreamMetadata;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Reads streams in the RDB format of Redis 5, 7.0 and 7.2, and of 8.6 and 8.8, which add fields.
 *
 * <pre>
 * blocks, and for each: id(string of 16 bytes, big-endian) listpack(string)
 * entries lastId
 * firstId maxDeletedId entriesAdded                                           since 7.0
 * groups, and for each: name(string) lastId
 *   entriesRead                                                               since 7.0
 *   pending, and for each: id(16 bytes) deliveredMillis(8 bytes) deliveries
 *   consumers, and for each: name(string) seenMillis(8 bytes)
 *     activeMillis(8 bytes)                                                   since 7.2
 *     own, and for each: id(16 bytes)
 *   released, and for each: id(16 bytes)                                      since 8.8
 * listpack  count deleted fields field... 0
 *   and for each of count + deleted entries:
 *   flags millis sequence value... elements                                   with flag 2
 *   flags millis sequence fields (field value)... elements                    without it
 * </pre>
 *
 * <p>A <i>released</i> entry is pending without a consumer. It gets the consumer with the empty
 * name.
 *
 * <p>Numbers are lengths unless said otherwise, ids two of them; fixed bytes are little-endian
 * outside of ids. In a listpack {@code millis} and {@code sequence} are offsets from the block's
 * id, flag 1 means a deleted entry, flag 2 says its fields are the block's, and {@code elements}
 * how many there are before it.
 */
final class RdbStreamReader {
  /** The flag of an entry whose field names are those in its block's header. */
  static final int SAME_FIELDS = 2;

  private static final int IS_DELETED = 1;
  private static final int FIXED_ELEMENTS = 3;

  private final int type;
  private final RdbReader from;
  private final List<Map.Entry<StreamId, List<byte[]>>> entries = new ArrayList<>();
  private long length;
  private StreamId lowest = StreamId.MIN;
  private StreamId highest = StreamId.MIN;

  /**
   * @param type the RDB type byte
   * @param from positioned after the type byte
   */
  RdbStreamReader(int type, RdbReader from) {
    this.type = type;
    this.from = from;
  }

  /** The number of listpack elements of an entry, excluding its trailing element count. */
  static int elementsOf(int fields, boolean same) {
    return same ? fields + FIXED_ELEMENTS : 2 * fields + FIXED_ELEMENTS + 1;
  }

  /**
   * Reads the stream.
   *
   * @throws BadPayloadException if the bytes are not a valid stream
   */
  StreamValue read() {
    return read(() -> {});
  }

  /**
   * As {@link #read()}, but yields one part per block of entries, then a final part with only
   * metadata and groups.
   */
  void readInParts(Consumer<RestoredValue> parts) {
    parts.accept(
        read(() -> {
          parts.accept(new StreamValue(List.copyOf(entries), StreamMetadata.NONE, List.of()));
          entries.clear();
        }));
  }

  private StreamValue read(Runnable afterBlock) {
    try {
      long blocks = count();
      for (long i = 0; i < blocks; i++) {
        readBlock();
        afterBlock.run();
      }
      // the number of entries, which early versions of Redis 5 counted wrong
      from.readLength();
      StreamMetadata metadata = readMetadata();
      List<StreamValue.Group> groups = new ArrayList<>();
      TreeMap<byte[], Boolean> names = new TreeMap<>(Arrays::compareUnsigned);
      for (long i = count(); i > 0; i--) {
        StreamValue.Group group = readGroup(metadata);
        require(names.put(group.name(), true) == null);
        groups.add(group);
      }
      return new StreamValue(entries, metadata, groups);
    } catch (InvalidValueException _) {
      throw BadPayloadException.dataFormat();
    }
  }

  private void readBlock() {
    byte[] key = from.readString();
    require(key.length == StreamId.BYTES);
    ByteBuffer id = ByteBuffer.wrap(key);
    Block block =
        new Block(
            new StreamId(id.getLong(), id.getLong()), PackedReader.listpack(from.readString()));
    block.read();
    RdbCollections.requireFew(entries.size());
  }

  /** The elements of a block, one after the other. */
  private final class Block {
    private final StreamId master;
    private final List<byte[]> elements;
    private int at;

    Block(StreamId master, List<byte[]> elements) {
      this.master = master;
      this.elements = elements;
    }

    void read() {
      long count = number();
      long deleted = number();
      require(count > 0 && deleted >= 0);
      List<byte[]> fields = next(number());
      require(number() == 0);
      long live = 0;
      for (; at < elements.size(); deleted--) {
        boolean isLive = readEntry(fields);
        if (isLive) {
          live++;
          deleted++;
        }
      }
      require(live == count && deleted == 0);
    }

    private boolean readEntry(List<byte[]> masterFields) {
      long flags = number();
      StreamId id = new StreamId(master.millis() + number(), master.sequence() + number());
      boolean same = (flags & SAME_FIELDS) != 0;
      List<byte[]> fieldsAndValues = new ArrayList<>();
      if (same) {
        for (byte[] field : masterFields) {
          fieldsAndValues.add(field);
          fieldsAndValues.add(next());
        }
      } else {
        fieldsAndValues.addAll(next(2 * number()));
      }
      require(number() == elementsOf(fieldsAndValues.size() / 2, same));
      boolean isLive = (flags & IS_DELETED) == 0;
      if (isLive) {
        require(id.isAfter(highest) && !fieldsAndValues.isEmpty());
        lowest = length++ == 0 ? id : lowest;
        highest = id;
        entries.add(Map.entry(id, fieldsAndValues));
      }
      return isLive;
    }

    private byte[] next() {
      require(at < elements.size());
      return elements.get(at++);
    }

    private List<byte[]> next(long count) {
      require(count >= 0 && count <= elements.size() - at);
      at += (int) count;
      return elements.subList(at - (int) count, at);
    }

    private long number() {
      return Numbers.parseLong(next());
    }
  }

  private StreamMetadata readMetadata() {
    StreamId lastId = readId();
    if (type == RdbType.STREAM_1) {
      return new StreamMetadata(lastId, length, StreamId.MIN);
    }
    StreamId _ = readId();
    StreamId maxDeletedId = readId();
    return new StreamMetadata(lastId, from.readLength(), maxDeletedId);
  }

  private StreamId readId() {
    return new StreamId(from.readLength(), from.readLength());
  }

  private StreamId readRawId() {
    return new StreamId(from.readBigEndian(Long.BYTES), from.readBigEndian(Long.BYTES));
  }

  private StreamValue.Group readGroup(StreamMetadata metadata) {
    byte[] name = from.readString();
    StreamId lastId = readId();
    long entriesRead = type == RdbType.STREAM_1 ? estimate(metadata, lastId) : from.readLength();
    TreeMap<StreamId, StreamDelivery> pending = new TreeMap<>();
    for (long i = count(); i > 0; i--) {
      StreamId id = readRawId();
      long deliveredMillis = from.readLittleEndian(Long.BYTES);
      StreamDelivery unowned = new StreamDelivery(deliveredMillis, from.readLength(), new byte[0]);
      require(pending.put(id, unowned) == null);
    }
    List<Map.Entry<byte[], StreamConsumer>> consumers = readConsumers(pending);
    return new StreamValue.Group(
        name, new StreamGroup(lastId, entriesRead), List.copyOf(pending.entrySet()), consumers);
  }

  /** Estimates how many entries a group has read, assuming that none were deleted. */
  private long estimate(StreamMetadata metadata, StreamId lastId) {
    int order = lastId.compareTo(metadata.lastId());
    if (order == 0 || (length == 0 && order < 0)) {
      return length;
    }
    int toFirst = length == 0 ? 1 : lastId.compareTo(lowest);
    return order > 0 || toFirst > 0 ? StreamGroup.UNKNOWN : toFirst + 1L;
  }

  /** Reads the consumers and assigns their pending entries to them. */
  private List<Map.Entry<byte[], StreamConsumer>> readConsumers(
      Map<StreamId, StreamDelivery> pending) {
    TreeMap<byte[], StreamConsumer> consumers = new TreeMap<>(Arrays::compareUnsigned);
    int owned = 0;
    for (long i = count(); i > 0; i--) {
      byte[] name = from.readString();
      long seenMillis = from.readLittleEndian(Long.BYTES);
      long activeMillis = type >= RdbType.STREAM_3 ? from.readLittleEndian(Long.BYTES) : seenMillis;
      require(consumers.put(name, new StreamConsumer(seenMillis, activeMillis)) == null);
      for (long own = count(); own > 0; own--) {
        StreamDelivery before =
            pending.computeIfPresent(
                readRawId(),
                (_, each) -> new StreamDelivery(each.deliveredMillis(), each.deliveries(), name));
        require(before != null);
        owned++;
      }
    }
    for (long i = type >= RdbType.STREAM_5 ? count() : 0; i > 0; i--) {
      StreamDelivery released = pending.get(readRawId());
      require(released != null && released.consumer().length == 0);
      consumers.putIfAbsent(new byte[0], new StreamConsumer(0, 0));
      owned++;
    }
    require(owned == pending.size());
    return List.copyOf(consumers.entrySet());
  }

  /** Reads a count of items, each of which takes at least one byte. */
  private long count() {
    long count = from.readLength();
    require(count >= 0 && count <= from.remaining());
    return count;
  }

  private static void require(boolean fact) {
    if (!fact) {
      throw BadPayloadException.dataFormat();
    }
  }
}
