package dev.rondo.cluster.data.replica;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.HeadFields;
import dev.rondo.storage.store.Store;
import org.jspecify.annotations.Nullable;

/**
 * Merges the changed part of an entry into a row. Returns false, and does nothing, if the row has
 * not seen everything that the writer had seen.
 */
final class DeltaMerge extends RowWrite<Boolean> {
  private final EntryDelta delta;
  private final Store store;
  private final int database;

  /**
   * Prepares the merge.
   *
   * @param store knows up to which event the row's database was flushed; asked under the row's lock
   */
  DeltaMerge(EntryDelta delta, Store store, int database, long nowMillis) {
    super(nowMillis, false);
    this.delta = delta;
    this.store = store;
    this.database = database;
  }

  /** A touch needs no contents, unless another region has written the key meanwhile. */
  @Override
  public boolean needsElements() {
    return !delta.changed().isEmpty() || delta.version().isRegional();
  }

  @Override
  Outcome<Boolean> computeOutcome(@Nullable Entry stored) {
    if (isNothingNew(stored)) {
      return Outcome.keep(true);
    }
    return stored != null && delta.fits(stored)
        ? Outcome.put(true, delta.mergeInto(stored))
        : Outcome.keep(false);
  }

  @Override
  boolean mayUseHead() {
    return delta.changesFields() || (delta.changed().isEmpty() && needsElements());
  }

  @Override
  @Nullable Outcome<Boolean> computeOutcomeFromHead(Entry head) {
    if (delta.changed().isEmpty()) {
      return head.version().equals(delta.seen()) ? computeOutcome(head) : null;
    }
    Entry merged =
        isNothingNew(head) || !delta.fits(head) ? null : HeadFields.afterMerge(head, delta);
    return merged == null ? null : Outcome.put(true, merged);
  }

  private boolean isNothingNew(@Nullable Entry stored) {
    return delta.version().isFlushedBy(store.flushedUpTo(database))
        || (stored != null && stored.version().covers(delta.version()));
  }

  /** Whether the row has seen everything that the writer had seen. */
  boolean fits(@Nullable Entry stored) {
    return isNothingNew(stored) || (stored != null && delta.fits(stored));
  }
}
