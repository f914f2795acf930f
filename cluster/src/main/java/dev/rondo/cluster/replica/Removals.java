package dev.rondo.cluster.replica;

import dev.rondo.cluster.keyspace.Change;
import dev.rondo.cluster.vectorclock.GenerationRules;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.version.RowVersion;
import dev.rondo.storage.version.UndoNotes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tells from an effect what its write removes, for the notes in the vector clock. Pure. */
final class Removals {
  private Removals() {}

  /**
   * Adds to a clock what an effect removes of a key's flushed contents.
   *
   * @param stored the row before the effect
   */
  static RowVersion noted(
      RowVersion version, Change.Effect effect, @Nullable Entry stored, long nowMillis) {
    UndoNotes notes = version.undo();
    if (effect instanceof Change.Concurrent late) {
      return noted(version, late.effect(), stored, nowMillis);
    }
    if (effect instanceof Change.Keep keep && keep.missed() != null) {
      return noted(version, keep.missed(), stored, nowMillis);
    }
    if (effect instanceof Change.Edit edit) {
      boolean hasExpired = stored != null && nowMillis > stored.expireAtMillis();
      return version.with(
          hasExpired || !isMergeable(edit.type()) ? notes.replaced() : edited(notes, edit));
    }
    return replaces(effect, nowMillis) ? version.with(notes.replaced()) : version;
  }

  /** The elements of the other types have positions, which later writes have used again. */
  private static boolean isMergeable(DataType type) {
    return type == DataType.HASH || type == DataType.SET || type == DataType.SORTED_SET;
  }

  /** A string needs no note while it exists, and its tombstone shows that it has expired. */
  private static boolean replaces(Change.Effect effect, long nowMillis) {
    return effect instanceof Change.Delete
        || effect instanceof Change.PutCollection
        || effect instanceof Change.Adopt
        || (effect instanceof Change.PutString put && nowMillis > put.expireAtMillis())
        || (effect instanceof Change.Expire expire && nowMillis > expire.expireAtMillis());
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
          .forEachPut(
              (field, value) -> {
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

  /**
   * What an effect does to the generation of its key.
   *
   * @param leavesNothing whether the key is absent afterwards
   */
  static GenerationRules.Write kindOf(Change.Effect effect, boolean leavesNothing) {
    if (effect instanceof Change.Delete delete && delete.isEviction()) {
      return GenerationRules.Write.EVICTION;
    }
    if (leavesNothing && !(effect instanceof Change.Edit)) {
      return GenerationRules.Write.DELETION;
    }
    return effect instanceof Change.Expire
            || (effect instanceof Change.PutString put && put.ifExists())
        ? GenerationRules.Write.CONDITIONAL_UPDATE
        : GenerationRules.Write.UPDATE;
  }
}
