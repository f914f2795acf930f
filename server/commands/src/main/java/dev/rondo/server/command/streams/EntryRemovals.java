package dev.rondo.server.command.streams;

import dev.rondo.server.command.Bytes;
import dev.rondo.storage.stream.StreamId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Applies a choice of {@link References} to the entries that one command removes. */
final class EntryRemovals {
  private final References references;
  private final Map<String, GroupEdits> groups = new HashMap<>();

  /** The highest id that all groups have read. */
  private StreamId readByAll = StreamId.MAX;

  /** Reads the groups only if the choice concerns them. */
  EntryRemovals(StreamView stream, StreamEdits edits, References references) {
    this.references = references;
    if (references != References.KEEPREF) {
      for (GroupView group : stream.groups()) {
        groups.put(Bytes.text(group.name()), new GroupEdits(group, edits));
        StreamId read = group.state().lastDeliveredId();
        readByAll = read.isBefore(readByAll) ? read : readByAll;
      }
    }
  }

  /** The edits of a group that {@link #release} takes into account. */
  GroupEdits editsOf(GroupView group, StreamEdits edits) {
    return groups.computeIfAbsent(Bytes.text(group.name()), _ -> new GroupEdits(group, edits));
  }

  /** Whether this id and all higher ones must stay. */
  boolean keepsAllFrom(StreamId id) {
    return references == References.ACKED && id.isAfter(readByAll);
  }

  /** Prepares the removal of an entry, and returns false if it must stay. */
  boolean release(StreamId id) {
    return switch (references) {
      case KEEPREF -> true;
      case ACKED -> !keepsAllFrom(id) && pendingIn(id).isEmpty();
      case DELREF -> {
        pendingIn(id).forEach(group -> group.removePending(id));
        yield true;
      }
    };
  }

  private List<GroupEdits> pendingIn(StreamId id) {
    return groups.values().stream().filter(group -> group.delivery(id) != null).toList();
  }
}
