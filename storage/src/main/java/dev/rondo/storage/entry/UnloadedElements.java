package dev.rondo.storage.entry;

import dev.rondo.storage.version.VectorClock;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The contents of an entry that were not read from the disk. The {@link Entry} around them has the
 * version, which is enough for TTL, EXISTS and TYPE, and for a write that replaces the contents.
 *
 * @param latestHybridTime the time of the latest write to the contents
 * @param fieldsEndMillis when the last field of a hash expires, in milliseconds since 1970; {@link
 *     Entry#NO_EXPIRY} if a field never expires, and for other types
 * @param collection the id of the tree that has them, see {@link TreeElements#collection}; 0 for
 *     none
 * @param weightBytes the memory that they would take if loaded; an estimate for rows of on-disk
 *     format 1
 * @param patch the elements that the row's head has, see {@link Body}; empty if they are not known.
 *     It is not compared
 */
@SuppressWarnings("ArrayRecordComponent")
public record UnloadedElements(
    long latestHybridTime, long fieldsEndMillis, long collection, long weightBytes, byte[] patch)
    implements Elements {
  private static final long MEMORY_BYTES = 32;

  /** Contents of which no element is known. */
  public UnloadedElements(
      long latestHybridTime, long fieldsEndMillis, long collection, long weightBytes) {
    this(latestHybridTime, fieldsEndMillis, collection, weightBytes, Patch.NONE);
  }

  /** The contents of a copy of an entry, which one write makes at a hybrid time. */
  public static UnloadedElements ofCopy(Entry original, long hybridTime) {
    return new UnloadedElements(
        hybridTime, original.fieldsEndMillis(), 0, original.elements().weightBytes());
  }

  /**
   * The fields of a hash after a write that has seen all of them; null if that takes the body. The
   * patch is enough if it has the old values, and the new ones fit there and never expire.
   */
  @Nullable UnloadedElements withFields(SortedMap<byte[], SingleElement> changed) {
    SortedMap<byte[], SingleElement> known = Patch.decode(patch);
    long latest = latestHybridTime;
    long weight = weightBytes;
    for (var change : changed.entrySet()) {
      SingleElement after = change.getValue();
      SingleElement before = known.put(change.getKey(), after);
      if (before == null
          || before.isEmpty()
          || after.isEmpty()
          || after.latestHybridTime() < before.latestHybridTime()
          || HashFields.expireAtMillis(after.value(0)) != Entry.NO_EXPIRY) {
        return null;
      }
      latest = Math.max(latest, after.latestHybridTime());
      weight += after.weightBytes() - before.weightBytes();
    }
    byte[] next = Patch.encode(known, Body.maxPatchBytes(weight));
    return next == null || Body.hasShrunk(weightBytes, weight)
        ? null
        : new UnloadedElements(latest, Entry.NO_EXPIRY, collection, weight, next);
  }

  /** What {@link #withFields} has changed; null if these contents were not made by it. */
  @Nullable SortedMap<byte[], SingleElement> changesSince(Elements before) {
    if (patch.length == 0 || !(before instanceof UnloadedElements earlier)) {
      return null;
    }
    SortedMap<byte[], SingleElement> changes = Patch.decode(patch);
    Patch.decode(earlier.patch)
        .forEach(
            (key, old) ->
                changes.computeIfPresent(key, (same, now) -> now.hasDotsOf(old) ? null : now));
    return changes;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof UnloadedElements same
        && same.latestHybridTime == latestHybridTime
        && same.fieldsEndMillis == fieldsEndMillis
        && same.collection == collection
        && same.weightBytes == weightBytes;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(latestHybridTime);
  }

  @Override
  public boolean isEmpty() {
    return false;
  }

  @Override
  public long memoryBytes() {
    return MEMORY_BYTES;
  }

  @Override
  public Elements merge(VectorClock clock, Elements other, VectorClock otherClock) {
    throw new IllegalStateException("elements are not loaded");
  }
}
