package dev.rondo.storage.rocksdb;

import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.EntryDeltaCodec;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Mutation.Outcome;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A change of one row: its old state, its new state, and its log record. Compared by identity.
 *
 * <p>The expiry index has at most one row for an entry, at or before its expiry. Extending an
 * expiry, as for an active session, does not change the index; the sweeper moves the index row when
 * it reaches it.
 */
final class RowChange implements BatchOperation {
  /** What the log gets. */
  enum Kind {
    /** The whole entry. */
    PUT,
    /** What differs from the version before. */
    DELTA,
    /** The entry with the roots of a {@link TreeDraft}, whose pages are on the disk. */
    ATTACH,
    /** A {@link TreeMove} to this row. */
    MOVE,
    /** The row's removal. */
    REMOVE,
    /** Nothing: only the row's place in the expiry index is another one. */
    REINDEX
  }

  private final Key key;
  private final StoredRow before;
  private final StoredRow after;
  private final Kind kind;
  private final @Nullable Entry entry;
  private final @Nullable EntryDelta delta;
  private @Nullable TreeMove move;
  private final int deltaBytes;

  /** Whether the generation of changed rows that has this had no change of the row before. */
  private boolean first;

  /** Whether a later change in the same batch makes this one's log record unnecessary. */
  private volatile boolean superseded;

  private RowChange(
      Key key,
      StoredRow before,
      StoredRow after,
      Kind kind,
      @Nullable Entry entry,
      @Nullable EntryDelta delta) {
    this.key = key;
    this.before = before;
    this.after = after;
    this.kind = kind;
    this.entry = entry;
    this.delta = delta;
    this.deltaBytes = delta == null ? 0 : EntryDeltaCodec.sizeOf(delta);
  }

  /**
   * What a mutation's outcome means for a row; null when it stays as it is.
   *
   * @param newCollection gives ids to collections that are to be kept in a tree
   * @throws IllegalArgumentException when the entry to store is not loaded
   */
  static @Nullable RowChange of(
      Key physical, StoredRow before, Outcome<?> outcome, LongSupplier newCollection) {
    RowChange change =
        switch (outcome.action()) {
          case KEEP -> null;
          case PUT -> put(physical, before, Objects.requireNonNull(outcome.entry()), newCollection);
          case PURGE -> purge(physical, before);
        };
    return change != null && change.after.isAbsent() && before.isAbsent() ? null : change;
  }

  /**
   * The row becomes the entry, which must be loaded; with its elements in a tree if they are large.
   */
  static RowChange put(Key physical, StoredRow before, Entry entry, LongSupplier newCollection) {
    if (!entry.isLoaded()) {
      throw new IllegalArgumentException("only an entry with its contents can be stored");
    }
    EntryDelta delta = EntryDelta.between(before.entry(), entry);
    Entry kept = kept(before.entry().elements(), entry, newCollection);
    StoredRow after = indexed(before, kept);
    return delta == null
        ? new RowChange(physical, before, after, Kind.PUT, entry, null)
        : new RowChange(physical, before, after, Kind.DELTA, null, delta);
  }

  /** The row becomes an entry whose tree was built as a draft. */
  static RowChange attach(Key physical, StoredRow before, Entry entry) {
    return new RowChange(physical, before, indexed(before, entry), Kind.ATTACH, null, null);
  }

  /** The row becomes an entry with the tree of another row. */
  static RowChange move(TreeMove move, StoredRow before, Entry entry) {
    RowChange change =
        new RowChange(move.target(), before, indexed(before, entry), Kind.MOVE, null, null);
    change.move = move;
    return change;
  }

  /** What the log gets of a {@link Kind#MOVE}. */
  TreeMove move() {
    return Objects.requireNonNull(move);
  }

  private static StoredRow indexed(StoredRow before, Entry entry) {
    return entry.endMillis() == Entry.NO_EXPIRY || entry.isTombstone()
        ? StoredRow.of(entry)
        : new StoredRow(
            entry, Math.min(before.indexedExpiryMillis(), Math.max(0, entry.endMillis())));
  }

  private static Entry kept(Elements before, Entry entry, LongSupplier newCollection) {
    Entry fitting = entry.fitting(TreeElements.MIN_ELEMENTS);
    if (!(fitting.elements() instanceof TreeElements tree)) {
      return fitting;
    }
    boolean isNew = tree.collection() == 0;
    if (!isNew && tree.collection() != before.collection()) {
      throw new IllegalStateException("a tree was given to a row that it does not belong to");
    }
    return fitting.with(tree.keptAs(isNew ? newCollection.getAsLong() : tree.collection()));
  }

  /** The row does not change, but moves to its end in the index. */
  static RowChange reindex(Key physical, StoredRow before) {
    StoredRow after = new StoredRow(before.entry(), before.entry().endMillis());
    return new RowChange(physical, before, after, Kind.REINDEX, null, null);
  }

  /** Removes the row. */
  static RowChange purge(Key physical, StoredRow before) {
    return new RowChange(physical, before, StoredRow.ABSENT, Kind.REMOVE, null, null);
  }

  /** The key, its database being the physical one. */
  Key key() {
    return key;
  }

  StoredRow before() {
    return before;
  }

  StoredRow after() {
    return after;
  }

  Kind kind() {
    return kind;
  }

  /** The entry as the log gets it, of a {@link Kind#PUT}: its elements are not in a tree. */
  Entry entry() {
    return Objects.requireNonNull(entry).inMemory();
  }

  /** What the log gets of a {@link Kind#DELTA}. */
  EntryDelta delta() {
    return Objects.requireNonNull(delta);
  }

  /** The length of the encoded {@link #delta}. */
  int deltaBytes() {
    return deltaBytes;
  }

  boolean isFirst() {
    return first;
  }

  void isFirst(boolean isFirst) {
    first = isFirst;
  }

  /** Whether the row takes a new place in the expiry index. */
  boolean addsIndexRow() {
    return after.isIndexed() && before.indexedExpiryMillis() != after.indexedExpiryMillis();
  }

  int rowsAdded() {
    return (after.isAbsent() ? 0 : 1) - (before.isAbsent() ? 0 : 1);
  }

  int liveAdded() {
    return live(after) - live(before);
  }

  int expiringAdded() {
    return expiring(after) - expiring(before);
  }

  long bytesAdded() {
    return bytes(after) - bytes(before);
  }

  private long bytes(StoredRow row) {
    return row.entry().isTombstone()
        ? 0
        : key.bytes().length + row.entry().elements().weightBytes();
  }

  private static int live(StoredRow row) {
    return row.entry().isTombstone() ? 0 : 1;
  }

  private static int expiring(StoredRow row) {
    return !row.entry().isTombstone() && row.entry().hasExpiry() ? 1 : 0;
  }

  /** Marks this change as replaced by a later change of the row in the same batch. */
  void supersede() {
    superseded = true;
  }

  /** Whether the log has to know of this. */
  boolean isLogged() {
    return kind != Kind.REINDEX && !superseded;
  }

  @Override
  public long weightBytes() {
    long bytes = 64L + key.bytes().length;
    return switch (kind) {
      case PUT -> bytes + after.entry().elements().weightBytes();
      case MOVE -> bytes + move().source().bytes().length;
      case DELTA -> bytes + deltaBytes;
      case ATTACH, REMOVE, REINDEX -> bytes;
    };
  }

  /** How much more memory a large collection takes after the change; 0 for other entries. */
  long treeGrowthBytes() {
    return after().entry().elements() instanceof TreeElements
        ? after().entry().weightBytes() - before().entry().weightBytes()
        : 0;
  }
}
