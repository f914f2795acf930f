package dev.rondo.storage.entry;

import dev.rondo.storage.version.Dot;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a hash that are in its row's head, in the patch. A session's field that changes
 * with each request is among them, so that change needs no {@link Body}. Pure.
 *
 * <p>HSET and HINCRBY change such a field without the body. So does a replica that has exactly the
 * version before.
 */
public final class HeadFields {
  private HeadFields() {}

  /** An unloaded hash as if it had only some fields; null if one of them is not in its head. */
  public static @Nullable Entry view(Entry version, List<byte[]> wanted) {
    if (version.type() != DataType.HASH || !(version.elements() instanceof UnloadedElements head)) {
      return null;
    }
    ArrayElements known = Patch.select(head.patch(), wanted);
    for (byte[] field : wanted) {
      if (known.indexOf(field) < 0) {
        return null;
      }
    }
    return version.with(known);
  }

  /** An unloaded hash's contents after edits of its {@link #view}; null if that needs the body. */
  public static @Nullable Elements edit(Entry version, Entry view, ElementEdits edits, Dot dot) {
    return with(
        (UnloadedElements) version.elements(),
        (ArrayElements) view.elements(),
        MapElements.edited(edits, dot));
  }

  /** As {@link EntryDelta#mergeInto}, for an unloaded hash; null if that needs the body. */
  public static @Nullable Entry afterMerge(Entry version, EntryDelta delta) {
    UnloadedElements after =
        version.elements() instanceof UnloadedElements head
                && version.version().equals(delta.seen())
            ? with(
                head,
                Patch.select(head.patch(), delta.changed().keySet()),
                delta.changed().entrySet())
            : null;
    return after == null ? null : delta.applyTo(version, after);
  }

  /** The patch is enough if it has the old values, and the new ones fit there and never expire. */
  private static @Nullable UnloadedElements with(
      UnloadedElements head,
      ArrayElements known,
      Collection<Map.Entry<byte[], SingleElement>> changed) {
    long latest = head.latestHybridTime();
    long weight = head.weightBytes();
    for (var change : changed) {
      SingleElement after = change.getValue();
      SingleElement before = known.elementOf(change.getKey());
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
