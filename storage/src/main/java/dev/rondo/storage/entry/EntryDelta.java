package dev.rondo.storage.entry;

import dev.rondo.storage.version.RowVersion;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a write changed: enough for a copy that has seen everything the write had seen, and as small
 * as the change. A changed expiry takes some bytes, however large the contents are. For such a copy
 * merging the delta is the same as merging the whole entry, because all that the delta leaves out
 * was merged there before (delta state replicated data types; Almeida, Shoker and Baquero 2018,
 * section 4, causal delta-merging condition).
 *
 * @param type of the contents
 * @param seen what the writer had seen before; a copy that has seen less needs the entry
 * @param version what the entry after the write has seen
 * @param expireAtMillis see {@link Entry}
 * @param expiryHybridTime see {@link Entry}
 * @param changed the elements of a collection that were put, or, without values, removed; not to be
 *     changed
 */
public record EntryDelta(
    DataType type,
    RowVersion seen,
    RowVersion version,
    long expireAtMillis,
    long expiryHybridTime,
    SortedMap<byte[], SingleElement> changed) {
  /**
   * The difference of two versions, the second of which was made from the first by one write.
   *
   * @return null when the whole entry has to be used: its contents are new, or mostly so and small
   *     enough to be copied
   */
  public static @Nullable EntryDelta between(Entry before, Entry after) {
    if (before.type() != after.type()
        || before.isTombstone()
        || after.isTombstone()
        || (before.createdMillis() < after.createdMillis() && after.version().isRegional())) {
      return null;
    }
    SortedMap<byte[], SingleElement> changed = changed(before.elements(), after.elements());
    return changed == null
        ? null
        : new EntryDelta(
            after.type(),
            before.version(),
            after.version(),
            after.expireAtMillis(),
            after.expiryHybridTime(),
            changed);
  }

  @SuppressWarnings("ReferenceEquality") // identity is meant
  private static @Nullable SortedMap<byte[], SingleElement> changed(
      Elements before, Elements after) {
    if (before == after) {
      return MapElements.NO_CHANGES;
    }
    if (after instanceof UnloadedElements patched) {
      return HeadFields.changes(before, patched);
    }
    if (!(before instanceof MapElements earlier) || !(after instanceof MapElements elements)) {
      return null;
    }
    SortedMap<byte[], SingleElement> changed = elements.changesSince(earlier);
    boolean isMostlyNew = changed == null || 2L * changed.size() > elements.size();
    return isMostlyNew && elements.fitsMemory() ? null : changed;
  }

  /**
   * The latest time anywhere in this, for {@link dev.rondo.storage.version.HybridClock#observe}.
   */
  public long latestHybridTime() {
    long latest = expiryHybridTime;
    if (changed.isEmpty()) {
      return latest; // a touch needs no iterator
    }
    for (SingleElement element : changed.values()) {
      latest = Math.max(latest, element.latestHybridTime());
    }
    return latest;
  }

  /** Whether an entry has seen enough for {@link #mergeInto}. */
  public boolean fits(@Nullable Entry stored) {
    return stored != null
        && !stored.isTombstone()
        && fitsVersion(stored)
        && stored.type() == type
        && (changed.isEmpty()
            || stored.elements() instanceof MapElements
            || stored.elements() instanceof UnloadedElements);
  }

  /**
   * Between regions, a merge needs the contents for its name, and a {@link Conflict} of generations
   * needs whole entries.
   */
  private boolean fitsVersion(Entry stored) {
    RowVersion present = stored.version();
    if (present.equals(seen) || !(present.isRegional() || version.isRegional())) {
      return present.continues(seen);
    }
    return stored.isLoaded()
        && present.branchesFrom(seen, version)
        && stored.version().generations().agreeWith(version.generations())
        && !needsWholeRowAt(stored);
  }

  /**
   * The entry with this change.
   *
   * @param stored an entry that this {@link #fits}, with its contents if elements change
   */
  public Entry mergeInto(Entry stored) {
    if (stored.version().equals(seen)) {
      return applyTo(
          stored,
          changed.isEmpty() ? stored.elements() : ((MapElements) stored.elements()).with(changed));
    }
    Conflict conflict = conflictWith(stored);
    return conflict.resolved(
        type, changed.isEmpty() ? stored.elements() : merged(stored, conflict));
  }

  /**
   * The writer's row has no other elements than the stored one, except those that it has changed.
   */
  private Conflict conflictWith(Entry stored) {
    return Conflict.of(
        stored,
        new Entry(
            type,
            version,
            expireAtMillis,
            expiryHybridTime,
            stored.createdMillis(),
            stored.elements()));
  }

  /** Whether the merge may remove elements that the delta does not name. */
  boolean needsWholeRowAt(Entry stored) {
    // a delta has no time of creation, which decides whether an expired TTL ends the stored row
    return version.isRegional()
        && (expireAtMillis < stored.createdMillis() || conflictWith(stored).removesCommon());
  }

  /** Whether this changes fields of a hash, which may be {@link HeadFields}. */
  public boolean changesFields() {
    return type == DataType.HASH && !changed.isEmpty();
  }

  /**
   * The version that this change makes of the one that it was made from.
   *
   * @param contents describes the contents afterwards
   */
  public Entry applyTo(Entry before, Elements contents) {
    return new Entry(
        type, version, expireAtMillis, expiryHybridTime, before.createdMillis(), contents);
  }

  private Elements merged(Entry stored, Conflict conflict) {
    MapElements elements = (MapElements) stored.elements();
    CausalContext own = conflict.ofOne();
    CausalContext other = conflict.ofOther();
    SortedMap<byte[], SingleElement> merged = new TreeMap<>(Arrays::compareUnsigned);
    changed.forEach(
        (key, theirs) -> merged.put(key, elements.elementOf(key).mergeOne(own, theirs, other)));
    return elements.with(merged);
  }

  /**
   * Several changes as one.
   *
   * @param deltas at least one; each was made from the version that the one before made
   */
  public static EntryDelta joined(List<EntryDelta> deltas) {
    EntryDelta first = deltas.getFirst();
    EntryDelta last = deltas.getLast();
    SortedMap<byte[], SingleElement> all = new TreeMap<>(Arrays::compareUnsigned);
    deltas.forEach(delta -> all.putAll(delta.changed));
    return new EntryDelta(
        last.type,
        first.seen,
        last.version,
        last.expireAtMillis,
        last.expiryHybridTime,
        Collections.unmodifiableSortedMap(all));
  }
}
