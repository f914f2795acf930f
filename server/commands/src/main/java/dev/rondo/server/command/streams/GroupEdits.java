package dev.rondo.server.command.streams;

import dev.rondo.server.command.Events;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.stream.StreamConsumer;
import dev.rondo.storage.stream.StreamDelivery;
import dev.rondo.storage.stream.StreamGroup;
import dev.rondo.storage.stream.StreamId;
import dev.rondo.storage.stream.StreamKeys;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What one command changes in a consumer group, as edits of elements.
 *
 * <p>A pending entry is stored twice: under its id, and under its consumer. One write always
 * changes both elements. So even after concurrent writes, an entry is stored under exactly the
 * consumers that the siblings of its id's element name.
 */
final class GroupEdits {
  private final GroupView group;
  private final StreamEdits stream;
  private final ElementEdits edits;
  private final Map<StreamId, Optional<StreamDelivery>> changed = new HashMap<>();

  /**
   * @param group the group before the command
   * @param stream collects the edits
   */
  GroupEdits(GroupView group, StreamEdits stream) {
    this.group = group;
    this.stream = stream;
    this.edits = stream.elements();
  }

  /** The delivery state of an entry, including these edits; null if it is not pending. */
  @Nullable StreamDelivery delivery(StreamId id) {
    Optional<StreamDelivery> here = changed.get(id);
    return here == null ? group.delivery(id) : here.orElse(null);
  }

  /** Assigns an entry to a consumer, replacing any previous owner. */
  void deliver(StreamId id, StreamDelivery delivery) {
    removeFromOwners(id);
    edits.put(StreamKeys.pending(group.name(), id), delivery.encode());
    edits.add(StreamKeys.owned(group.name(), delivery.consumer(), id));
    changed.put(id, Optional.of(delivery));
  }

  /** Removes an entry from the pending ones. */
  void removePending(StreamId id) {
    removeFromOwners(id);
    edits.remove(StreamKeys.pending(group.name(), id));
    changed.put(id, Optional.empty());
  }

  private void removeFromOwners(StreamId id) {
    for (byte[] owner : group.owners(id)) {
      edits.remove(StreamKeys.owned(group.name(), owner, id));
    }
    Optional<StreamDelivery> here = changed.get(id);
    if (here != null && here.isPresent()) {
      edits.remove(StreamKeys.owned(group.name(), here.get().consumer(), id));
    }
  }

  void putState(StreamGroup state) {
    edits.put(StreamKeys.group(group.name()), state.encode());
  }

  void putConsumer(byte[] name, StreamConsumer state) {
    if (group.consumer(name) == null) {
      stream.publish(Events.XGROUP_CREATECONSUMER);
    }
    edits.put(StreamKeys.consumer(group.name(), name), state.encode());
  }

  /** Records a consumer's activity, and creates the consumer if necessary. */
  void seen(byte[] name, boolean gotSomething, long nowMillis) {
    StreamConsumer before = group.consumer(name);
    long active = before == null ? StreamConsumer.NEVER : before.activeMillis();
    putConsumer(name, new StreamConsumer(nowMillis, gotSomething ? nowMillis : active));
  }

  /** Removes a consumer with its pending entries; returns how many these were. */
  int removeConsumer(byte[] name) {
    int removed = 0;
    for (StreamId id : group.storedUnder(name)) {
      StreamDelivery delivery = group.delivery(id);
      if (delivery == null || Arrays.equals(delivery.consumer(), name)) {
        removePending(id);
        removed++;
      } else {
        deliver(id, delivery);
        StreamConsumer owner = group.consumer(delivery.consumer());
        if (owner != null) {
          putConsumer(delivery.consumer(), owner);
        }
      }
    }
    edits.remove(StreamKeys.consumer(group.name(), name));
    return removed;
  }
}
