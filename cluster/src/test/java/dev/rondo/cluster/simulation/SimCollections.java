package dev.rondo.cluster.simulation;

import dev.rondo.cluster.keyspace.Change;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.ListPositions;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.Scores;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The commands of simulated clients on collections, one kind of each type. */
final class SimCollections {
  /** Few enough that writes conflict, and enough that collections become large. */
  private static final int ELEMENTS = 12;

  private SimCollections() {}

  static Change<String> change(SimCommand command, @Nullable Entry current) {
    MapElements elements = current == null ? null : (MapElements) current.shownElements();
    ElementEdits edits = new ElementEdits();
    byte[] member = SimCommand.bytes("e" + command.id() % ELEMENTS);
    switch (command.kind()) {
      case HSET -> edits.put(member, HashFields.encode(SimCommand.bytes(command.value())));
      case ZADD -> edits.put(member, Scores.encode((int) (command.id() % 5)));
      case SADD -> edits.add(member);
      // what matters of a stream here: entries are put behind all others
      case XADD ->
          edits.put(
              ByteBuffer.allocate(Long.BYTES).putLong(nextEntry(elements)).array(),
              SimCommand.bytes(command.value()));
      case XDEL -> {
        if (elements != null) {
          edits.remove(elements.key((int) (command.id() % elements.size())));
        }
      }
      case HDEL, ZREM, SREM -> {
        if (elements != null && elements.contains(member)) {
          edits.remove(member);
        }
      }
      case RPUSH ->
          edits.put(
              elements == null
                  ? ListPositions.first()
                  : ListPositions.after(elements.key(elements.size() - 1)),
              SimCommand.bytes(command.value()));
      case LPOP -> {
        if (elements != null) {
          edits.remove(elements.key(0));
        }
      }
      default -> throw new IllegalStateException(command.kind() + " is for no collection");
    }
    return Change.edit(Integer.toString(edits.size()), typeOf(command.kind()), edits);
  }

  private static long nextEntry(@Nullable MapElements elements) {
    return elements == null ? 1 : ByteBuffer.wrap(elements.key(elements.size() - 1)).getLong() + 1;
  }

  private static DataType typeOf(SimCommand.Kind kind) {
    return switch (kind) {
      case HSET, HDEL -> DataType.HASH;
      case RPUSH, LPOP -> DataType.LIST;
      case SADD, SREM -> DataType.SET;
      case XADD, XDEL -> DataType.STREAM;
      default -> DataType.SORTED_SET;
    };
  }

  /** What a reader is shown. */
  static String shown(Entry entry) {
    if (!(entry.shownElements() instanceof MapElements elements)) {
      return SimCommand.text(entry.stringValue());
    }
    StringBuilder shown = new StringBuilder();
    for (int i = 0; i < elements.size(); i++) {
      // reads all of them, because all must exist
      shown.append(elements.key(i).length).append(':').append(elements.value(i).length).append(' ');
    }
    return shown.toString();
  }
}
