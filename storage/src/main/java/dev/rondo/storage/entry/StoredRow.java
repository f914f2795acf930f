package dev.rondo.storage.entry;

import dev.rondo.storage.version.RowVersion;
import org.jspecify.annotations.Nullable;

/**
 * An entry with the local data of this node's row.
 *
 * @param entry the entry; may be unloaded
 * @param indexedExpiryMillis the time under which the expiry index has the row, which may be
 *     earlier than the entry's end; {@link #NOT_INDEXED} when it is not there
 * @param body where the contents are; null if they are in the row itself, or in a tree
 */
public record StoredRow(Entry entry, long indexedExpiryMillis, @Nullable Body body) {
  /** A row without a body. */
  public StoredRow(Entry entry, long indexedExpiryMillis) {
    this(entry, indexedExpiryMillis, null);
  }

  /** The row is not in the expiry index. */
  public static final long NOT_INDEXED = Long.MAX_VALUE;

  /** Stands for a missing row. */
  public static final StoredRow ABSENT =
      of(new Entry(DataType.STRING, RowVersion.EMPTY, Entry.NO_EXPIRY, 0, Elements.NONE));

  /** Stands for an unreadable row. */
  public static final StoredRow UNREADABLE =
      of(
          new Entry(
              DataType.STRING,
              RowVersion.EMPTY,
              Entry.NO_EXPIRY,
              0,
              new UnloadedElements(0, Entry.NO_EXPIRY, 0, 0)));

  /** A row that is not in the expiry index. */
  public static StoredRow of(Entry entry) {
    return new StoredRow(entry, NOT_INDEXED);
  }

  /** Whether there is no row. */
  public boolean isAbsent() {
    return entry.isTombstone() && entry.version().isEmpty();
  }

  /** Whether the row is unreadable; see {@link Entry#isUnreadable}. */
  public boolean isUnreadable() {
    return entry.isUnreadable();
  }

  /** The entry, or null when there is no row. */
  public @Nullable Entry entryOrNull() {
    return isAbsent() ? null : entry;
  }

  /** Whether the row is in the expiry index. */
  public boolean isIndexed() {
    return indexedExpiryMillis != NOT_INDEXED;
  }

  /** Whether the part that is in memory is enough. */
  public boolean serves(boolean needsElements) {
    return !needsElements || entry.isLoaded();
  }

  /** This row without the contents. */
  public StoredRow unloaded() {
    return entry.isLoaded() && !entry.isTombstone()
        ? new StoredRow(entry.unloaded(), indexedExpiryMillis, body)
        : this;
  }

  /** This row with its elements in another form. */
  public StoredRow with(Elements same) {
    return new StoredRow(entry.with(same), indexedExpiryMillis, body);
  }
}
