package dev.rondo.server.command.streams;

import dev.rondo.server.command.replies.LazyList;
import dev.rondo.server.command.streams.GroupView.Consumer;
import dev.rondo.server.command.streams.GroupView.Pending;
import dev.rondo.server.redis.rdb.RestoredValue.StreamValue;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.stream.StreamDelivery;
import dev.rondo.storage.stream.StreamFields;
import dev.rondo.storage.stream.StreamId;
import dev.rondo.storage.stream.StreamKeys;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Whole streams as plain values, for DUMP, RESTORE and COPY. */
public final class StreamDump {
  private StreamDump() {}

  /**
   * The stream that an entry shows; usable only as long as the entry is.
   *
   * @throws dev.rondo.server.command.CommandException WRONGTYPE when it holds something else
   */
  public static StreamValue of(Entry entry) {
    StreamView stream = StreamView.of(entry);
    List<Map.Entry<StreamId, List<byte[]>>> entries =
        new LazyList<>(
            stream.length(),
            i ->
                Map.entry(
                    stream.id(i),
                    StreamFields.decode(Objects.requireNonNull(stream.entry(i).stored()))));
    return new StreamValue(
        entries, stream.metadata(), stream.groups().stream().map(StreamDump::group).toList());
  }

  private static StreamValue.Group group(GroupView group) {
    List<Map.Entry<StreamId, StreamDelivery>> pending =
        new LazyList<>(
            group.pendingCount(),
            i -> {
              Pending each = group.pending(i);
              return Map.entry(each.id(), each.delivery());
            });
    return new StreamValue.Group(
        group.name(),
        group.state(),
        pending,
        group.consumers().stream()
            .map((Consumer each) -> Map.entry(each.name(), each.state()))
            .toList());
  }

  /** Edits that make a stream. */
  public static ElementEdits edits(StreamValue stream) {
    ElementEdits edits = new ElementEdits();
    edits.put(StreamKeys.metadata(), stream.metadata().encode());
    stream
        .entries()
        .forEach(each ->
            edits.put(StreamKeys.entry(each.getKey()), StreamFields.encode(each.getValue())));
    for (StreamValue.Group group : stream.groups()) {
      byte[] name = group.name();
      edits.put(StreamKeys.group(name), group.state().encode());
      group
          .consumers()
          .forEach(each ->
              edits.put(StreamKeys.consumer(name, each.getKey()), each.getValue().encode()));
      for (Map.Entry<StreamId, StreamDelivery> pending : group.pending()) {
        StreamDelivery delivery = pending.getValue();
        edits.put(StreamKeys.pending(name, pending.getKey()), delivery.encode());
        edits.add(StreamKeys.owned(name, delivery.consumer(), pending.getKey()));
      }
    }
    return edits;
  }
}
