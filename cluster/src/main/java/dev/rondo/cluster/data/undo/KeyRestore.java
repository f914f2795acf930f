package dev.rondo.cluster.data.undo;

import dev.rondo.cluster.data.keyspace.Change;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.ElementEdits;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.HashFields;
import dev.rondo.storage.entry.MapElements;
import dev.rondo.storage.version.HybridClock;
import dev.rondo.storage.version.UndoNotes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The write that restores a flushed value, or a part of it. It only adds what is absent and was not
 * removed since the flush, so it is idempotent.
 *
 * @param elements of the part; none for a plain string
 */
record KeyRestore(Saved saved, List<Map.Entry<byte[], byte[]>> elements)
    implements Update<UndoOutcome> {
  private static final KeyEvent RESTORE = new KeyEvent(KeyEvent.Kind.GENERIC, "restore");

  /**
   * A flushed value.
   *
   * @param later the key's rows that later flushes have removed
   * @param isForced whether to restore elements that may have been removed
   * @param guard throws if the key's row does not show all later writes
   */
  record Saved(
      Entry entry, List<Entry> later, boolean isForced, Runnable guard, HybridClock clock) {}

  @Override
  public Change<UndoOutcome> apply(@Nullable Entry current, long nowMillis) {
    return applyToRow(current, current, nowMillis);
  }

  @Override
  public Change<UndoOutcome> applyToRow(
      @Nullable Entry stored, @Nullable Entry current, long nowMillis) {
    saved.guard().run();
    List<UndoNotes> removals = new ArrayList<>(0);
    List<Entry> later = new ArrayList<>(saved.later());
    if (stored != null) {
      later.add(stored);
    }
    for (Entry row : later) {
      UndoNotes notes = row.version().undo();
      if (notes.isReplaced() || replaces(row, nowMillis)) {
        return Change.keep(UndoOutcome.KEPT);
      }
      removals.add(notes);
    }
    Entry entry = saved.entry();
    // a TTL that was set after the flush has renewed the key, if that still existed then
    boolean isRenewed = current != null && current.expiryHybridTime() != 0;
    if (entry.isExpired(
        current != null && isRenewed ? nowMillis - ageMillis(current) : nowMillis)) {
      return Change.keep(UndoOutcome.EXPIRED);
    }
    if (!(entry.shownElements() instanceof MapElements)) {
      return Change.putString(UndoOutcome.RESTORED, entry.stringValue(), entry.expireAtMillis())
          .as(RESTORE);
    }
    if (!saved.isForced() && removals.stream().anyMatch(UndoNotes::isOverflown)) {
      return Change.keep(UndoOutcome.SKIPPED);
    }
    ElementEdits missing = missing(current, removals, nowMillis);
    if (missing.isEmpty()) {
      return Change.keep(UndoOutcome.KEPT);
    }
    long expireAtMillis = (current != null && isRenewed ? current : entry).expireAtMillis();
    return new Change<>(
        current == null ? UndoOutcome.RESTORED : UndoOutcome.MERGED,
        new Change.Restore(new Change.Edit(entry.type(), missing), expireAtMillis),
        RESTORE.alone());
  }

  /** The time of a key's creation comes from hybrid time. */
  private long ageMillis(Entry row) {
    return saved.clock().now().millisSince(HybridClock.ofMillis(row.createdMillis()));
  }

  /** Whether a later row has ended the flushed value without a note: it is another, or expired. */
  private boolean replaces(Entry row, long nowMillis) {
    Entry entry = saved.entry();
    return nowMillis > row.expireAtMillis()
        || (!row.isTombstone()
            && (row.type() != entry.type()
                || !(row.shownElements() instanceof MapElements)
                || !(entry.shownElements() instanceof MapElements)));
  }

  private ElementEdits missing(@Nullable Entry current, List<UndoNotes> removals, long nowMillis) {
    MapElements present = current == null ? null : (MapElements) current.shownElements();
    boolean isHash = saved.entry().type() == DataType.HASH;
    ElementEdits missing = new ElementEdits();
    for (Map.Entry<byte[], byte[]> element : elements) {
      byte[] key = element.getKey();
      if ((present == null || !present.contains(key))
          && (!isHash || HashFields.expireAtMillis(element.getValue()) >= nowMillis)
          && !isRemoved(key, removals)) {
        missing.put(key, element.getValue());
      }
    }
    return missing;
  }

  private static boolean isRemoved(byte[] element, List<UndoNotes> removals) {
    return !removals.isEmpty() && removals.stream().anyMatch(notes -> notes.isRemoved(element));
  }
}
