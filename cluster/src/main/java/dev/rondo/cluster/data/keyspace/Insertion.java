package dev.rondo.cluster.data.keyspace;

import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.ListPositions;
import dev.rondo.storage.entry.MapElements;
import org.jspecify.annotations.Nullable;

/**
 * Adds one element to a list or a set. Unlike other updates it can be serialized, so a move can
 * send it to the coordinator of its target without reading that key. Its result is false, and it
 * changes nothing, if the key holds another type.
 *
 * @param event is published if the key changes
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Insertion(Place place, byte[] value, KeyEvent event) implements Update<Boolean> {
  /** Where the element goes. */
  public enum Place {
    LIST_HEAD,
    LIST_TAIL,
    SET
  }

  /** The type that the key must have, if it exists. */
  public DataType type() {
    return place == Place.SET ? DataType.SET : DataType.LIST;
  }

  @Override
  public Change<Boolean> apply(@Nullable Entry current, long nowMillis) {
    DataType type = type();
    if (current != null && current.type() != type) {
      return Change.keep(false);
    }
    MapElements elements = current == null ? null : (MapElements) current.shownElements();
    ElementEdits edits = new ElementEdits();
    if (place != Place.SET) {
      edits.put(position(elements), value);
    } else if (elements == null || !elements.contains(value)) {
      edits.add(value);
    }
    return Change.edit(true, type, edits).as(event);
  }

  private byte[] position(@Nullable MapElements list) {
    if (list == null) {
      return ListPositions.first();
    }
    return place == Place.LIST_HEAD
        ? ListPositions.before(list.key(0))
        : ListPositions.after(list.key(list.size() - 1));
  }
}
