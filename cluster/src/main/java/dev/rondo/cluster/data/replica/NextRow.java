package dev.rondo.cluster.data.replica;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.store.Mutation.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * The state in which a write leaves its row.
 *
 * @param entry the new version, which may be a tombstone; null if the row is kept or purged
 * @param addsUndoNotes whether it notes that the undo of a flush must not restore something
 */
record NextRow(Kind kind, @Nullable Entry entry, boolean addsUndoNotes) {
  static final NextRow KEPT = new NextRow(Kind.KEPT, null, false);
  static final NextRow PURGED = new NextRow(Kind.PURGED, null, false);

  /** How the row differs from the stored one. */
  enum Kind {
    KEPT,
    /** The row is removed without a tombstone. */
    PURGED,
    /** The row has other contents, or another TTL. */
    CHANGED,
    /** The row has a new version, but nothing changes that clients see. */
    WRITTEN_BACK,
    /** The row's only change is a note for the undo of a flush. */
    NOTED
  }

  static NextRow changed(Entry entry) {
    return new NextRow(Kind.CHANGED, entry, false);
  }

  static NextRow writtenBack(Entry entry) {
    return new NextRow(Kind.WRITTEN_BACK, entry, false);
  }

  NextRow with(Entry other) {
    return new NextRow(kind, other, addsUndoNotes);
  }

  /** The instruction for the store. */
  <T extends @Nullable Object> Outcome<T> toOutcome(T result) {
    if (entry != null) {
      return Outcome.put(result, entry);
    }
    return kind == Kind.PURGED ? Outcome.purge(result) : Outcome.keep(result);
  }
}
