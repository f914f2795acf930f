package dev.rondo.cluster.request.scratch;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.UsedKey;
import dev.rondo.cluster.data.replica.CounterEffect;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.EditedElements;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.Increment;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.StoreTransaction;
import dev.rondo.storage.version.Subtotal;
import dev.rondo.storage.version.VectorClock;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A view's copy of one key. All changes to the key are merged into one, so the cost depends on how
 * much is changed and not on how often. Not thread-safe.
 */
final class ScratchKey {
  /** The memory overhead of a copy, excluding the entry and the key's bytes. */
  private static final int BYTES = 300;

  /**
   * Distinguishes the versions of a live entry. On a single node, a key that was deleted and
   * created again starts a new vector clock, so the hybrid times are needed too.
   */
  private record Version(VectorClock clock, long elementsTime, long expiryTime) {
    static @Nullable Version of(@Nullable Entry entry) {
      return entry == null
          ? null
          : new Version(
              entry.version().changes(),
              entry.elements().latestHybridTime(),
              entry.expiryHybridTime());
    }
  }

  private final long nowMillis;
  private final @Nullable Version before;
  private final VectorClock changes;
  private final long endMillis;
  private final boolean isUndoable;

  /** Whether a deletion is a change even if the key was absent. */
  private boolean notesDeletion;

  /**
   * The subtotals that the changes may reset; null unless the key's increments add up between
   * regions.
   */
  private final @Nullable Set<Subtotal> subtotals;

  /** The row that was read, if that is not live. */
  private final @Nullable Entry tombstone;

  private long validUntilMillis;
  private StoreTransaction.Held held;
  private @Nullable Entry entry;

  // The merged change, in the order in which its parts are applied.
  private Change.@Nullable Effect removal;
  private Change.@Nullable Effect contents;
  private Change.@Nullable Effect expiry;

  /**
   * @param held the key's row; the copy closes it
   * @param isUndoable whether an undo of a flush may add to the key, unless it is replaced
   * @param sumsCounters whether the key's increments add up between regions
   */
  ScratchKey(StoreTransaction.Held held, long nowMillis, boolean isUndoable, boolean sumsCounters) {

    this.subtotals = sumsCounters ? new LinkedHashSet<>() : null;

    this.isUndoable = isUndoable;

    Entry stored = held.entry();
    this.nowMillis = nowMillis;
    this.held = held;
    this.entry = live(stored);
    this.tombstone = stored != null && entry == null ? stored.asTombstone() : null;
    this.before = Version.of(entry);
    this.changes = Entry.versionOf(stored).changes();
    this.endMillis = entry == null ? Entry.NO_EXPIRY : entry.endMillis();
    this.validUntilMillis = endMillis;
  }

  private @Nullable Entry live(@Nullable Entry stored) {
    return stored != null && stored.isLive(nowMillis) ? stored : null;
  }

  void close() {
    held.close();
  }

  /** Releases the contents of a key that was only read, to save memory. */
  void forget() {
    if (!isChanged() && entry != null) {
      entry = entry.unloaded();
      held.close();
    }
  }

  /** Whether the contents have to be read before they are used. */
  boolean isUnloaded() {
    return entry != null && !entry.isLoaded() && !isChanged();
  }

  /** Sets the contents after they were read again. If they have changed, the commit fails. */
  void remember(StoreTransaction.Held again) {
    held.close();
    held = again;
    entry = live(again.entry());
  }

  /** The approximate memory in bytes, without the key's. */
  long weightBytes() {
    if (entry == null) {
      return BYTES;
    }
    // the pages of a new tree are compact, but the effects have each of its elements as objects
    boolean isWhole = entry.elements() instanceof TreeElements tree && tree.isResident();
    return BYTES + (isWhole ? entry.loadedBytes() : entry.weightBytes());
  }

  /** The entry after the changes; null if the key is absent. */
  @Nullable Entry entry() {
    return entry;
  }

  /**
   * Returns the entry after the changes, or the tombstone that a new version must follow; null if
   * there is neither.
   */
  @Nullable Entry stored() {
    return entry != null ? entry : tombstone;
  }

  /** Whether the key existed before the work. */
  boolean existed() {
    return before != null;
  }

  /** Whether the key's version has changed since it was read. */
  boolean isTouched(@Nullable Entry now) {
    return !Objects.equals(before, Version.of(now));
  }

  /** Whether what the key held before the work has expired. */
  boolean hasExpired(long laterMillis) {
    return laterMillis > endMillis;
  }

  /** Turns the merged change into a full replacement, because the entry it was based on is gone. */
  void replaceAll() {
    Entry last = entry;
    if (isChanged() && last != null) {
      contents = Change.putCopy(true, last).effect();
      expiry = null;
    }
  }

  /** The key's database was flushed: the flush is applied first. */
  void flushed() {
    entry = null;
    removal = null;
    contents = null;
    expiry = null;
  }

  /**
   * An edit is about to be made. A field that it renews must not expire before the commit, or a
   * reader could see it come back.
   */
  void beforeEdit(Change.Edit edit) {
    if (entry == null
        || entry.type() != DataType.HASH
        || !(entry.shownElements() instanceof MapElements fields)
        || fields.fieldExpiries().firstMillis() == Entry.NO_EXPIRY
        || contents instanceof Change.PutCollection) {
      return;
    }
    ElementEdits earlier = contents instanceof Change.Edit own ? own.edits() : new ElementEdits();
    edit.edits()
        .forEachPut((field, _) -> {
          byte[] old = earlier.puts(field) ? null : fields.get(field);
          long end = old == null ? Entry.NO_EXPIRY : HashFields.expireAtMillis(old);
          validUntilMillis = end < nowMillis ? validUntilMillis : Math.min(validUntilMillis, end);
        });
  }

  /**
   * Adds an effect to the merged change.
   *
   * @param after what the key holds afterwards; null or a tombstone for nothing
   * @param addsNotes whether the undo of a flush has to know of it
   */
  void change(Change.Effect effect, @Nullable Entry after, boolean addsNotes) {
    Entry current = entry;
    boolean removes = after == null || after.isTombstone();
    if (subtotals != null && (removes || !(effect instanceof Change.Expire))) {
      subtotals.addAll(CounterEffect.subtotalsUnder(effect, held.entry()));
    }
    entry = after == null || removes ? null : EditedElements.fitting(after);
    if (entry == null) {
      removal = emptying(effect);
      notesDeletion |= addsNotes || (isUndoable && contents != null);
      contents = null;
      expiry = null;
    } else if (effect instanceof Change.Expire) {
      expiry = effect;
    } else if (effect instanceof Change.Edit edit
        && (isOf(current, edit.type())
            || (current == null && mayMergeWithFlushed() && continues(contents, edit)))) {
      contents = joined(contents, edit);
    } else {
      contents = replacement(effect, current, entry);
      expiry = null;
    }
  }

  /**
   * Returns the effect that removes the key. Edits that have emptied a collection stay edits: the
   * undo of a flush restores the other elements of such a collection, but nothing of a deleted key.
   */
  private Change.Effect emptying(Change.Effect last) {
    return last instanceof Change.Edit edit
            && mayMergeWithFlushed()
            && continues(removal, edit)
            && continues(contents, edit)
        ? joined(contents instanceof Change.Edit earlier ? joined(removal, earlier) : removal, edit)
        : new Change.Delete();
  }

  /**
   * Whether an edit of the absent key may merge with the elements that the undo of a flush
   * restores. An edit of an expired key must replace it instead, because the key may be live by
   * another node's clock. The tombstone of a write has the type STRING, and keeps an expiry that
   * has not ended the key.
   */
  private boolean mayMergeWithFlushed() {
    return isUndoable
        && (tombstone == null
            || tombstone.expireAtMillis() == Entry.NO_EXPIRY
            || (tombstone.type() == DataType.STRING && nowMillis <= tombstone.expireAtMillis()));
  }

  /** Removes elements that do not exist, so that the undo of a flush does not restore them. */
  void missed(Change.Edit edit) {
    if (continues(removal, edit) && continues(contents, edit)) {
      contents = joined(contents, edit);
    }
  }

  /** Whether an edit can be added to the earlier changes without replacing the key. */
  private static boolean continues(Change.@Nullable Effect earlier, Change.Edit later) {
    return earlier == null || (earlier instanceof Change.Edit edit && edit.type() == later.type());
  }

  private static boolean isOf(@Nullable Entry current, DataType type) {
    return current != null
        && current.type() == type
        && current.shownElements() instanceof MapElements;
  }

  private Change.Effect joined(Change.@Nullable Effect earlier, Change.Edit later) {
    if (earlier instanceof Change.Edit edit) {
      add(later.edits(), edit.edits());
      return edit;
    }
    if (earlier instanceof Change.PutCollection put) {
      add(later.edits(), put.edits());
      return put;
    }
    return new Change.Edit(later.type(), copy(later.edits()));
  }

  /**
   * Converts an effect into one that replaces the contents, as needed when an edit targets a
   * missing key or a key of another type.
   */
  private Change.Effect replacement(Change.Effect effect, @Nullable Entry before, Entry after) {
    boolean keepsExpiry =
        expiry == null
            && (contents == null || Change.keepsExpiry(contents))
            && Change.keepsExpiry(effect);
    if (effect instanceof Change.Edit edit) {
      return new Change.PutCollection(
          edit.type(), copy(edit.edits()), Entry.NO_EXPIRY, keepsExpiry && before == null);
    } else if (effect instanceof Change.PutString put) {
      boolean ifExists = put.ifExists() && onlyUpdates(after);
      return new Change.PutString(
          put.value(), put.expireAtMillis(), ifExists, keepsExpiry, joined(put.increment()));
    }
    return effect instanceof Change.PutCollection put
        ? new Change.PutCollection(put.type(), copy(put.edits()), put.expireAtMillis(), keepsExpiry)
        : effect;
  }

  /** Copies edits, because later edits are added to them in place. */
  private ElementEdits copy(ElementEdits edits) {
    return add(edits, new ElementEdits());
  }

  private ElementEdits add(ElementEdits later, ElementEdits earlier) {
    return sumsCounters() ? earlier.and(later) : earlier.andValuesOf(later);
  }

  /** The increment of a string after the earlier changes of its contents. */
  private @Nullable Increment joined(@Nullable Increment later) {
    if (later == null || !sumsCounters()) {
      return null;
    }
    return contents == null
        ? later
        : later.after(contents instanceof Change.PutString put ? put.increment() : null);
  }

  private boolean sumsCounters() {
    return subtotals != null;
  }

  /**
   * Whether the changes so far depend on the key's existence. That matters only between regions.
   */
  private boolean onlyUpdates(Entry after) {
    return after.version().isRegional()
        && removal == null
        && (contents == null || (contents instanceof Change.PutString put && put.ifExists()));
  }

  private boolean deletes() {
    return removal != null
        && (existed() || (tombstone != null && tombstone.hasLapsed()) || notesDeletion);
  }

  /** Whether there is anything to apply. */
  boolean isChanged() {
    return deletes() || contents != null || expiry != null;
  }

  /** Returns the version that was read, with the merged change as effects. */
  UsedKey used(Key key) {
    List<Change.Effect> effects = new ArrayList<>(1);
    if (deletes()) {
      effects.add(Objects.requireNonNull(removal));
    }
    if (contents != null) {
      effects.add(contents);
    }
    if (expiry != null) {
      effects.add(expiry);
    }
    return new UsedKey(
        key,
        changes,
        validUntilMillis,
        effects,
        subtotals == null ? List.of() : List.copyOf(subtotals));
  }
}
