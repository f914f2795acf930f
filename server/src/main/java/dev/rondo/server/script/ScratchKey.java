package dev.rondo.server.script;

import dev.rondo.cluster.keyspace.Change;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.server.session.WatchedKeys;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.EditedElements;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.StoreTransaction;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A script's copy of one key. All changes to the key are merged into one, so the cost depends on
 * how much is changed and not on how often. Not thread-safe.
 */
final class ScratchKey {
  /** The memory overhead of a copy, excluding the entry and the key's bytes. */
  private static final int BYTES = 300;

  private final WatchedKeys.@Nullable Version before;
  private final long endMillis;
  private StoreTransaction.Held held;
  private @Nullable Entry entry;
  private boolean forgotten;

  // The merged change, in the order in which its parts are applied.
  private boolean deleted;
  private Change.@Nullable Effect contents;
  private Change.@Nullable Effect expiry;

  /**
   * @param held what the key holds; the copy closes it
   */
  ScratchKey(StoreTransaction.Held held) {
    this.held = held;
    this.entry = held.entry();
    this.before = WatchedKeys.Version.of(entry);
    this.endMillis = entry == null ? Entry.NO_EXPIRY : entry.endMillis();
  }

  void close() {
    held.close();
  }

  /** Releases the contents of a key that was only read, to save memory. */
  void forget() {
    if (!isChanged() && entry != null) {
      held.close();
      entry = null;
      forgotten = true;
    }
  }

  /** Whether the contents have to be read again. */
  boolean isForgotten() {
    return forgotten;
  }

  /**
   * Sets the contents after they were read again. If they have changed, the script must be retried.
   */
  void remember(StoreTransaction.Held again) {
    held = again;
    entry = again.entry();
    forgotten = false;
  }

  /** The approximate memory in bytes, without the key's. */
  long weightBytes() {
    return BYTES + (entry == null ? 0 : entry.weightBytes());
  }

  /** The entry after the script's changes; null, a tombstone or expired if the key is absent. */
  @Nullable Entry entry() {
    return entry;
  }

  /** Whether the key existed before the script. */
  boolean existed() {
    return before != null;
  }

  /** Whether the key's version has changed since the script read it. */
  boolean isTouched(@Nullable Entry now) {
    return !Objects.equals(before, WatchedKeys.Version.of(now));
  }

  /** Whether what the key held before the script has expired. */
  boolean hasExpired(long nowMillis) {
    return nowMillis > endMillis;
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
    forgotten = false;
    deleted = false;
    contents = null;
    expiry = null;
  }

  /**
   * Makes a change.
   *
   * @param after what the key holds then; null or a tombstone for nothing
   */
  void change(Change.Effect effect, @Nullable Entry after) {
    Entry current = entry;
    entry = after == null || after.isTombstone() ? null : EditedElements.fitting(after);
    if (entry == null) {
      deleted = true;
      contents = null;
      expiry = null;
    } else if (effect instanceof Change.Expire) {
      expiry = effect;
    } else if (effect instanceof Change.Edit edit && isOf(current, edit.type())) {
      contents = joined(contents, edit);
    } else {
      contents = replacement(effect);
      expiry = null;
    }
  }

  private static boolean isOf(@Nullable Entry current, DataType type) {
    return current != null
        && current.type() == type
        && current.shownElements() instanceof MapElements;
  }

  private static Change.Effect joined(Change.@Nullable Effect earlier, Change.Edit later) {
    if (earlier instanceof Change.Edit edit) {
      edit.edits().and(later.edits());
      return edit;
    }
    if (earlier instanceof Change.PutCollection put) {
      put.edits().and(later.edits());
      return put;
    }
    return new Change.Edit(later.type(), copy(later.edits()));
  }

  /**
   * Converts an effect into one that replaces the contents, as needed when an edit targets a
   * missing key or a key of another type.
   */
  private static Change.Effect replacement(Change.Effect effect) {
    if (effect instanceof Change.Edit edit) {
      return new Change.PutCollection(edit.type(), copy(edit.edits()), Entry.NO_EXPIRY);
    }
    return effect instanceof Change.PutCollection put
        ? new Change.PutCollection(put.type(), copy(put.edits()), put.expireAtMillis())
        : effect;
  }

  /** Later edits are added to the copy. */
  private static ElementEdits copy(ElementEdits edits) {
    return new ElementEdits().and(edits);
  }

  /** Whether there is anything to apply. */
  boolean isChanged() {
    return deleted || contents != null || expiry != null;
  }

  /** Applies the merged change to the key. */
  void apply(Key key, Transaction.View view) {
    if (deleted && existed()) {
      update(key, new Change.Delete(), view);
    }
    if (contents != null) {
      update(key, contents, view);
    }
    if (expiry != null) {
      update(key, expiry, view);
    }
  }

  private static void update(Key key, Change.Effect effect, Transaction.View view) {
    view.update(key, (current, now) -> new Change<>(Boolean.TRUE, effect, Change.PUBLISHED));
  }
}
