package dev.rondo.storage.entry;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a hash that are in its row's head, in the patch. A session's field that changes
 * with each request is among them, so that change needs no {@link Body}. Pure.
 */
public final class HeadFields {
  private HeadFields() {}

  /** An unloaded hash as if it had only those fields; null if a wanted one is not among them. */
  public static @Nullable Entry view(Entry version, List<byte[]> wanted) {
    if (version.type() != DataType.HASH
        || !(version.elements() instanceof UnloadedElements head)
        || !(Patch.apply(head.patch(), ArrayElements.EMPTY) instanceof ArrayElements known)) {
      return null;
    }
    for (byte[] field : wanted) {
      if (known.indexOf(field) < 0) {
        return null;
      }
    }
    return version.with(known);
  }

  /** The version that a write has made of a {@link #view}; null if it needs the body. */
  public static @Nullable Entry afterWrite(Entry version, Entry view, Entry written) {
    SortedMap<byte[], SingleElement> changed =
        written.elements() instanceof ArrayElements after
            ? after.changesSince((ArrayElements) view.elements())
            : null;
    UnloadedElements head =
        changed == null ? null : with((UnloadedElements) version.elements(), changed);
    return head == null ? null : written.with(head);
  }

  /** As {@link EntryDelta#mergeInto}, for an unloaded hash; null if that needs the body. */
  public static @Nullable Entry afterMerge(Entry version, EntryDelta delta) {
    UnloadedElements after =
        version.elements() instanceof UnloadedElements head && version.clock().equals(delta.seen())
            ? with(head, delta.changed())
            : null;
    return after == null ? null : delta.applyTo(version, after);
  }

  /** The patch is enough if it has the old values, and the new ones fit there and never expire. */
  private static @Nullable UnloadedElements with(
      UnloadedElements head, SortedMap<byte[], SingleElement> changed) {
    long latest = head.latestHybridTime();
    long weight = head.weightBytes();
    for (var change : changed.entrySet()) {
      SingleElement after = change.getValue();
      SingleElement before = Patch.find(head.patch(), change.getKey());
      if (before.isEmpty()
          || after.isEmpty()
          || after.latestHybridTime() < before.latestHybridTime()
          || HashFields.expireAtMillis(after) != Entry.NO_EXPIRY) {
        return null;
      }
      latest = Math.max(latest, after.latestHybridTime());
      weight += after.weightBytes() - before.weightBytes();
    }
    byte[] patch = Patch.with(head.patch(), changed, Body.maxPatchBytes(weight));
    return patch == null || changed.isEmpty() || Body.hasShrunk(head.weightBytes(), weight)
        ? null
        : new UnloadedElements(latest, Entry.NO_EXPIRY, 0, weight, patch);
  }

  /** What this class has changed in some contents; null if it has not made the later ones. */
  static @Nullable SortedMap<byte[], SingleElement> changes(
      Elements before, UnloadedElements after) {
    return after.patch().length > 0 && before instanceof UnloadedElements earlier
        ? Patch.changes(earlier.patch(), after.patch())
        : null;
  }
}
