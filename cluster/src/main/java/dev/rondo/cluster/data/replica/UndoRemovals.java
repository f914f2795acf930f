package dev.rondo.cluster.data.replica;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.version.UndoNotes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Derives from an effect what the undo of a flush must not restore. Pure. */
final class UndoRemovals {
  private UndoRemovals() {}

  /**
   * Adds to a row's notes what an effect removes of the key's flushed contents.
   *
   * @param stored the row before the effect
   */
  static UndoNotes noted(
      UndoNotes notes, Change.Effect effect, @Nullable Entry stored, long nowMillis) {
    if (effect instanceof Change.Keep keep && keep.missed() != null) {
      return noted(notes, keep.missed(), stored, nowMillis);
    }
    if (effect instanceof Change.Edit edit) {
      boolean hasExpired = stored != null && nowMillis > stored.expireAtMillis();
      return hasExpired || !isMergeable(edit.type()) ? notes.replaced() : edited(notes, edit);
    }
    return replaces(effect, nowMillis) ? notes.replaced() : notes;
  }

  /**
   * Whether flushed elements of a type can be merged with later ones. The elements of the other
   * types have positions, which later writes have reused.
   */
  private static boolean isMergeable(DataType type) {
    return type == DataType.HASH || type == DataType.SET || type == DataType.SORTED_SET;
  }

  /**
   * Whether an effect needs a note that it has replaced the whole key. A string needs none while it
   * exists, and its tombstone shows that it has expired.
   */
  private static boolean replaces(Change.Effect effect, long nowMillis) {
    return switch (effect) {
      case Change.Delete _, Change.PutCollection _, Change.Adopt _ -> true;
      case Change.PutString put -> nowMillis > put.expireAtMillis();
      case Change.Expire(long atMillis) -> nowMillis > atMillis;
      default -> false;
    };
  }

  /** A field with a TTL counts as removed, because it may expire without another write. */
  private static UndoNotes edited(UndoNotes before, Change.Edit edit) {
    if (before.isFull()) {
      return before;
    }
    List<byte[]> removed = new ArrayList<>(edit.edits().keys());
    removed.removeIf(edit.edits()::puts);
    if (edit.type() == DataType.HASH) {
      edit.edits()
          .forEachPut((field, value) -> {
            if (HashFields.expireAtMillis(value) != Entry.NO_EXPIRY) {
              removed.add(field);
            }
          });
    }
    UndoNotes notes = before;
    for (int i = 0; i < removed.size() && !notes.isFull(); i++) {
      notes = notes.removed(removed.get(i));
    }
    return notes;
  }
}
