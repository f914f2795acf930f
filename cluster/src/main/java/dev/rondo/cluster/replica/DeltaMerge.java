package dev.rondo.cluster.replica;

import dev.rondo.storage.entry.ArrayElements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.Store;
import dev.rondo.storage.version.VectorClock;
import org.jspecify.annotations.Nullable;

/**
 * Merges the changed part of an entry into a row.
 *
 * @param store knows up to which event the row's database was flushed; asked under the row's lock
 * @param needsElements false to try it with the row's head, which is enough for a touch
 */
record DeltaMerge(EntryDelta delta, Store store, int database, boolean needsElements)
    implements Mutation<DeltaMerge.Result> {
  enum Result {
    MERGED,
    /** Nothing was done: the row has not seen everything that the writer had seen. */
    MISSES_WRITES,
    /** Nothing was done; to be repeated with the contents. */
    NEEDS_ELEMENTS
  }

  @Override
  public Outcome<Result> apply(@Nullable Entry stored) {
    if (isNothingNew(stored)) {
      return Outcome.keep(Result.MERGED);
    }
    if (stored == null || !continues(stored)) {
      return Outcome.keep(Result.MISSES_WRITES);
    }
    Entry merged =
        needsElements || delta.changed().isEmpty() || stored.elements() instanceof ArrayElements
            ? delta.mergeInto(stored)
            : delta.mergeIntoHead(stored);
    return merged == null
        ? Outcome.keep(Result.NEEDS_ELEMENTS)
        : Outcome.put(Result.MERGED, merged);
  }

  private boolean isNothingNew(@Nullable Entry stored) {
    return delta.clock().latest() <= store.flushedUpTo(database)
        || (stored != null && stored.clock().covers(delta.clock()));
  }

  /** Whether the row has seen everything that the writer had seen. */
  boolean fits(@Nullable Entry stored) {
    return isNothingNew(stored) || (stored != null && continues(stored));
  }

  /**
   * A write may supersede the failed writes of other nodes. If the row has one of those, only the
   * whole entry shows what to remove.
   */
  private boolean continues(Entry stored) {
    VectorClock after = delta.clock();
    for (int i = 0; i < after.size(); i++) {
      long seen = delta.seen().counterOf(after.actor(i));
      boolean isSuperseded = seen < after.counter(i) && after.counter(i) < after.latest();
      if (isSuperseded && stored.clock().counterOf(after.actor(i)) > seen) {
        return false;
      }
    }
    return delta.fits(stored);
  }
}
