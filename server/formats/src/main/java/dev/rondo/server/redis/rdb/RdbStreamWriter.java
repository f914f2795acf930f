package dev.rondo.server.redis.rdb;

import dev.rondo.server.redis.rdb.RdbWriter.Piece;
import dev.rondo.server.redis.rdb.RestoredValue.StreamValue;
import dev.rondo.storage.stream.StreamConsumer;
import dev.rondo.storage.stream.StreamDelivery;
import dev.rondo.storage.stream.StreamId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes streams as Redis 7.0 or 5 does: entries in blocks, each a listpack under the id of its
 * first entry, then metadata and groups. {@link RdbStreamReader} has the format.
 */
final class RdbStreamWriter {
  /** Redis begins another block at these sizes unless it is configured otherwise. */
  private static final int MAX_BLOCK_ENTRIES = 100;

  private static final int MAX_BLOCK_BYTES = 4096;

  /** The size of a block's entry count. */
  private static final int COUNT_BYTES = 2;

  private RdbStreamWriter() {}

  /**
   * The type byte and the stream.
   *
   * @param metadata whether to write it as Redis 7.0, with all metadata, or as Redis 5
   */
  static Stream<Piece> pieces(StreamValue stream, boolean metadata) {
    Piece header =
        into -> {
          into.writeByte(metadata ? RdbType.STREAM_2 : RdbType.STREAM_1);
          into.writeLength(blocks(stream.entries()).count());
        };
    return Stream.concat(
        Stream.concat(Stream.of(header), blocks(stream.entries())),
        Stream.<Piece>of(into -> writeEnd(stream, metadata, into)));
  }

  private static void writeEnd(StreamValue stream, boolean metadata, RdbWriter into) {
    StreamId first =
        stream.entries().isEmpty() ? StreamId.MIN : stream.entries().getFirst().getKey();
    into.writeLength(stream.entries().size());
    writeId(stream.metadata().lastId(), into);
    if (metadata) {
      writeId(first, into);
      writeId(stream.metadata().maxDeletedId(), into);
      into.writeLength(stream.metadata().entriesAdded());
    }
    into.writeLength(stream.groups().size());
    stream.groups().forEach(group -> write(group, metadata, into));
  }

  private static void writeId(StreamId id, RdbWriter into) {
    into.writeLength(id.millis());
    into.writeLength(id.sequence());
  }

  private static void writeRawId(StreamId id, RdbWriter into) {
    into.writeBigEndian(id.millis(), Long.BYTES);
    into.writeBigEndian(id.sequence(), Long.BYTES);
  }

  private static void write(StreamValue.Group group, boolean metadata, RdbWriter into) {
    into.writeString(group.name());
    writeId(group.state().lastDeliveredId(), into);
    if (metadata) {
      into.writeLength(group.state().entriesRead());
    }
    into.writeLength(group.pending().size());
    for (Map.Entry<StreamId, StreamDelivery> pending : group.pending()) {
      writeRawId(pending.getKey(), into);
      into.writeLittleEndian(pending.getValue().deliveredMillis(), Long.BYTES);
      into.writeLength(pending.getValue().deliveries());
    }
    Map<ByteBuffer, List<StreamId>> byConsumer = new HashMap<>();
    for (Map.Entry<StreamId, StreamDelivery> pending : group.pending()) {
      byConsumer
          .computeIfAbsent(ByteBuffer.wrap(pending.getValue().consumer()), _ -> new ArrayList<>())
          .add(pending.getKey());
    }
    into.writeLength(group.consumers().size());
    for (Map.Entry<byte[], StreamConsumer> consumer : group.consumers()) {
      into.writeString(consumer.getKey());
      into.writeLittleEndian(consumer.getValue().seenMillis(), Long.BYTES);
      List<StreamId> own = byConsumer.getOrDefault(ByteBuffer.wrap(consumer.getKey()), List.of());
      into.writeLength(own.size());
      own.forEach(id -> writeRawId(id, into));
    }
  }

  private static Stream<Block> blocks(List<Map.Entry<StreamId, List<byte[]>>> entries) {
    return Stream.iterate(
        block(entries, 0), Objects::nonNull, last -> block(entries, last.first + last.count));
  }

  /** The block that begins with an entry; null after the last entry. */
  private static @Nullable Block block(List<Map.Entry<StreamId, List<byte[]>>> entries, int first) {
    Block block = null;
    for (Map.Entry<StreamId, List<byte[]>> entry : entries.subList(first, entries.size())) {
      if (block == null) {
        block = new Block(first, entry.getKey(), entry.getValue());
      } else if (!block.hasRoomFor(entry.getValue())) {
        break;
      }
      block.add(entry.getKey(), entry.getValue());
    }
    return block;
  }

  /** Entries in one listpack, encoded relative to the first entry's id and field names. */
  private static final class Block implements Piece {
    private static final int DELETED = 0;
    private static final int END_OF_MASTER = 0;

    private final int first;
    private final StreamId master;
    private final List<byte[]> masterFields;
    private final PackedWriter body = new PackedWriter();
    private int count;

    Block(int first, StreamId master, List<byte[]> fieldsAndValues) {
      this.first = first;
      this.master = master;
      this.masterFields = fields(fieldsAndValues);
      body.add(DELETED);
      body.add(masterFields.size());
      masterFields.forEach(body::add);
      body.add(END_OF_MASTER);
    }

    private static List<byte[]> fields(List<byte[]> fieldsAndValues) {
      return IntStream.range(0, fieldsAndValues.size() / 2)
          .mapToObj(i -> fieldsAndValues.get(2 * i))
          .toList();
    }

    boolean hasRoomFor(List<byte[]> fieldsAndValues) {
      long more = fieldsAndValues.stream().mapToLong(part -> part.length).sum();
      return count < MAX_BLOCK_ENTRIES && COUNT_BYTES + body.size() + more < MAX_BLOCK_BYTES;
    }

    void add(StreamId id, List<byte[]> fieldsAndValues) {
      List<byte[]> fields = fields(fieldsAndValues);
      boolean same = isLikeMaster(fields);
      body.add(same ? RdbStreamReader.SAME_FIELDS : 0);
      body.add(id.millis() - master.millis());
      body.add(id.sequence() - master.sequence());
      if (!same) {
        body.add(fields.size());
      }
      for (int i = 0; i < fields.size(); i++) {
        if (!same) {
          body.add(fields.get(i));
        }
        body.add(fieldsAndValues.get(2 * i + 1));
      }
      body.add(RdbStreamReader.elementsOf(fields.size(), same));
      count++;
    }

    private boolean isLikeMaster(List<byte[]> fields) {
      return fields.size() == masterFields.size()
          && IntStream.range(0, fields.size())
              .allMatch(i -> Arrays.equals(fields.get(i), masterFields.get(i)));
    }

    @Override
    public void writeTo(RdbWriter into) {
      RdbWriter key = new RdbWriter(StreamId.BYTES);
      writeRawId(master, key);
      into.writeString(key.toByteArray());
      PackedWriter whole = new PackedWriter();
      whole.add(count);
      whole.addAll(body);
      into.writeString(whole.toByteArray());
    }
  }
}
