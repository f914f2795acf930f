package dev.rondo.storage.change;

import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryDelta;
import dev.rondo.storage.entry.EntryDeltaCodec;
import dev.rondo.storage.entry.HeadCodec;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.entry.StringSplice;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Mutation.Outcome;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A change of one row: its old state, its new state, and its log record. Compared by identity.
 *
 * <p>The expiry index has at most one row for an entry, at or before its expiry. Extending an
 * expiry, as for an active session, does not change the index; the sweeper moves the index row when
 * it reaches it.
 */
public final class RowChange implements BatchOperation {
  /** What the log record of a change contains. */
  public enum Kind {
    /** The whole entry. */
    PUT,
    /** The row as the table gets it: a short one, or a head that keeps its body in the body log. */
    ROW,
    /** The head of an entry whose new body is in the body log. */
    HEAD,
    /** The head of an unchanged entry whose body was copied to another position of the body log. */
    BODY_MOVE,
    /** What differs from the version before. */
    DELTA,
    /** A delta of elements that stay in the patch of a body in the table, which replay skips. */
    PATCH,
    /** The changed bytes of a long string. */
    SPLICE,
    /** The entry with the roots of a {@link TreeDraft}, whose pages are on the disk. */
    ATTACH,
    /** A {@link TreeMove} to this row. */
    MOVE,
    /** The row's removal. */
    REMOVE,
    /** Nothing: only the row's position in the expiry index changes. */
    LOCAL
  }

  /** The longest key whose body goes to the body log, where the key is written a second time. */
  private static final int MAX_LOGGED_KEY_BYTES = 4 << 10;

  /** Reading a row from the table takes as long as reading this number of bytes of the log. */
  private static final long READ_COST_BYTES = 4 << 10;

  private final Key key;
  private final StoredRow before;
  private StoredRow after;
  private Kind kind;
  private final @Nullable Entry entry;
  private final @Nullable EntryDelta delta;
  private @Nullable TreeMove move;
  private @Nullable StringSplice splice;
  private final int deltaBytes;
  private byte @Nullable [] value;
  private byte @Nullable [] encodedBody;

  // For undoing the change; see shown().
  private int generation;
  private boolean wasWritten;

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
   * Converts a mutation's outcome to a change; null if the row stays as it is.
   *
   * @throws IllegalArgumentException when the entry to store is not loaded
   */
  public static @Nullable RowChange of(
      Key physical, StoredRow before, Outcome<?> outcome, NewTrees trees) {
    RowChange change =
        switch (outcome.action()) {
          case KEEP -> null;
          case PUT -> put(physical, before, Objects.requireNonNull(outcome.entry()), trees);
          case PURGE -> purge(physical, before);
        };
    return change != null && change.after.isAbsent() && before.isAbsent() ? null : change;
  }

  /**
   * Creates the change that stores an entry, with its elements in a tree if they are large.
   *
   * @param entry may be unloaded only if it keeps the contents of a row with a body
   */
  public static RowChange put(Key physical, StoredRow before, Entry entry, NewTrees trees) {
    if (StoredRow.of(entry).isAbsent()) {
      return purge(physical, before);
    }
    Body old = before.body();
    Body same = old == null ? null : old.keptBy(before.entry().elements(), entry.elements());
    if (same != null && same.isLogged()) {
      return ofRow(physical, before, entry, same);
    }
    Entry kept = kept(before.entry().elements(), entry, trees);
    // only a row that has a body needs its delta at once
    EntryDelta delta = old == null ? null : EntryDelta.between(before.entry(), entry);
    RowChange change = delta == null ? null : keepingBody(physical, before, kept, delta);
    if (change != null) {
      return change;
    }
    if (!entry.isLoaded()) {
      throw new IllegalArgumentException("only an entry with its contents can be stored");
    }
    Body body = Body.of(kept);
    if (body == null && !(kept.elements() instanceof TreeElements)) {
      return ofRow(physical, before, kept, null);
    }
    delta = old == null ? EntryDelta.between(before.entry(), entry) : delta;
    StoredRow after = indexed(before, kept, body);
    StringSplice splice = delta == null ? StringSplice.between(before.entry(), entry) : null;
    if (splice != null) {
      RowChange spliced = new RowChange(physical, before, after, Kind.SPLICE, null, null);
      spliced.splice = splice;
      return spliced;
    }
    return delta == null || isCheaperWhole(before, entry, delta)
        ? new RowChange(physical, before, after, Kind.PUT, entry, null)
        : new RowChange(physical, before, after, Kind.DELTA, null, delta);
  }

  private static RowChange ofRow(Key physical, StoredRow before, Entry entry, @Nullable Body body) {
    return new RowChange(physical, before, indexed(before, entry, body), Kind.ROW, null, null);
  }

  /** The change of only the head of a row; null if the row has no body, or needs a new one. */
  public static @Nullable RowChange keepingBody(
      Key physical, StoredRow before, Entry entry, EntryDelta delta) {
    Body old = before.body();
    Body body =
        old == null || entry.elements() instanceof TreeElements
            ? null
            : old.after(
                delta, before.entry().elements().weightBytes(), entry.elements().weightBytes());
    if (body == null || body.isLogged()) {
      return body == null ? null : ofRow(physical, before, entry, body);
    }
    Kind kind = delta.changed().isEmpty() ? Kind.DELTA : Kind.PATCH;
    return new RowChange(physical, before, indexed(before, entry, body), kind, null, delta);
  }

  /**
   * Whether logging the whole entry makes replay cheaper than logging the delta. To replay a delta
   * that replaces a body, that body has to be read from the disk.
   */
  private static boolean isCheaperWhole(StoredRow before, Entry entry, EntryDelta delta) {
    Body body = before.body();
    return body != null
        && body.id() != Body.NO_ID
        && !(entry.elements() instanceof TreeElements)
        && entry.elements().weightBytes() <= READ_COST_BYTES + 2L * EntryDeltaCodec.sizeOf(delta);
  }

  /** Whether the row gets a new body that belongs in the body log. */
  public boolean hasBodyToLog() {
    Body body = after.body();
    return (kind == Kind.PUT || kind == Kind.DELTA)
        && body != null
        && body.id() == Body.NO_ID
        && key.bytes().length <= MAX_LOGGED_KEY_BYTES
        && Body.isSmall(after.entry().elements());
  }

  /**
   * Records that the new body is in the body log; called before the change joins the open batch.
   */
  public void logged(Body body) {
    after = new StoredRow(after.entry(), after.indexedExpiryMillis(), body);
    kind = Kind.HEAD;
  }

  /** Sets the stored bytes of a body that was compressed or rewritten by a move, for the cache. */
  public void encodedBody(byte[] stored) {
    encodedBody = stored;
  }

  /** The stored bytes of a compressed or rewritten body; null for other changes. */
  public byte @Nullable [] encodedBody() {
    return encodedBody;
  }

  /** Whether the row has the same body as before, perhaps at another place. */
  public boolean keepsBody() {
    Body body = after.body();
    return body != null && body.id() != Body.NO_ID && kind != Kind.HEAD;
  }

  /** The body of the body log that the row loses by this change; null for none. */
  public @Nullable Body lostBody() {
    Body old = before.body();
    Body body = after.body();
    return old != null && old.isLogged() && (body == null || !body.isAt(old.id())) ? old : null;
  }

  /** Creates the change that stores an entry whose tree was built as a draft. */
  public static RowChange attach(Key physical, StoredRow before, Entry entry) {
    return new RowChange(physical, before, indexed(before, entry, null), Kind.ATTACH, null, null);
  }

  /** Creates the change that stores an entry with the tree of another row. */
  public static RowChange move(TreeMove move, StoredRow before, Entry entry) {
    RowChange change =
        new RowChange(
            move.target(), before, indexed(before, entry, Body.of(entry)), Kind.MOVE, null, null);
    change.move = move;
    return change;
  }

  /** The log record of a {@link Kind#MOVE}. */
  public TreeMove move() {
    return Objects.requireNonNull(move);
  }

  private static StoredRow indexed(StoredRow before, Entry entry, @Nullable Body body) {
    long endMillis = entry.firstEndMillis();
    // the fields in a body that was not read may be the reason for the row's place
    boolean mayHideFields = entry.type() == DataType.HASH && !entry.isLoaded();
    return new StoredRow(
        entry,
        (endMillis == Entry.NO_EXPIRY && !mayHideFields) || entry.isTombstone()
            ? StoredRow.NOT_INDEXED
            : Math.min(before.indexedExpiryMillis(), Math.max(0, endMillis)),
        body);
  }

  private static Entry kept(Elements before, Entry entry, NewTrees trees) {
    Entry fitting = entry.fitting(trees.minElements());
    if (!(fitting.elements() instanceof TreeElements tree)) {
      return fitting;
    }
    boolean isNew = tree.collection() == 0;
    if (!isNew && tree.collection() != before.collection()) {
      throw new IllegalStateException("a tree was given to a row that it does not belong to");
    }
    return fitting.with(tree.keptAs(isNew ? trees.newCollection() : tree.collection()));
  }

  /**
   * Creates the change that moves a row to another time in the expiry index. The row must be
   * loaded, unless it has a body.
   */
  public static RowChange reindex(Key physical, StoredRow before, long millis) {
    Entry entry = before.entry();
    Body body = before.body() != null ? before.body() : Body.of(entry);
    StoredRow after = new StoredRow(entry, millis, body);
    return new RowChange(physical, before, after, Kind.LOCAL, null, null);
  }

  /** Creates the change that points a row to its body's new position in the body log. */
  public static RowChange moveBody(Key physical, StoredRow before, Body moved) {
    Body body = moved.withPatch(Objects.requireNonNull(before.body()).patch());
    StoredRow after = new StoredRow(before.entry(), before.indexedExpiryMillis(), body);
    return new RowChange(physical, before, after, Kind.BODY_MOVE, null, null);
  }

  /** Removes the row. */
  public static RowChange purge(Key physical, StoredRow before) {
    return new RowChange(physical, before, StoredRow.ABSENT, Kind.REMOVE, null, null);
  }

  /** The physical key. */
  public Key key() {
    return key;
  }

  public StoredRow before() {
    return before;
  }

  public StoredRow after() {
    return after;
  }

  public Kind kind() {
    return kind;
  }

  /** Whether the log and the memory get the same {@link #value}. */
  public boolean hasValue() {
    return kind == Kind.ROW || kind == Kind.HEAD || kind == Kind.BODY_MOVE;
  }

  /** The new row as the table gets it, if this {@link #hasValue}; must not be changed. */
  public byte[] value() {
    if (value == null) {
      value = after.body() == null ? HeadCodec.encodeShortRow(after) : HeadCodec.encode(after);
    }
    return value;
  }

  /** Whether the entry itself changes, and not only the way in which it is stored. */
  public boolean changesEntry() {
    return kind != Kind.LOCAL && kind != Kind.BODY_MOVE;
  }

  /** The entry that a {@link Kind#PUT} logs; its elements are not in a tree. */
  public Entry entry() {
    return Objects.requireNonNull(entry).inMemory();
  }

  /** The delta that a {@link Kind#DELTA} or {@link Kind#PATCH} logs. */
  public EntryDelta delta() {
    return Objects.requireNonNull(delta);
  }

  /** The splice that a {@link Kind#SPLICE} logs. */
  public StringSplice splice() {
    return Objects.requireNonNull(splice);
  }

  /** The length of the encoded {@link #delta}. */
  public int deltaBytes() {
    return deltaBytes;
  }

  /**
   * Keeps what is needed to undo this change, when it becomes visible.
   *
   * @param inGeneration the number of the generation that has it
   * @param tableHadRow whether the table has the row as it was before
   */
  public void shown(int inGeneration, boolean tableHadRow) {
    generation = inGeneration;
    wasWritten = tableHadRow;
  }

  public int generation() {
    return generation;
  }

  public boolean wasWritten() {
    return wasWritten;
  }

  /** Whether the row takes a new place in the expiry index. */
  public boolean addsIndexRow() {
    return after.isIndexed() && before.indexedExpiryMillis() != after.indexedExpiryMillis();
  }

  public int rowsAdded() {
    return (after.isAbsent() ? 0 : 1) - (before.isAbsent() ? 0 : 1);
  }

  public int liveAdded() {
    return live(after) - live(before);
  }

  public int expiringAdded() {
    return expiring(after) - expiring(before);
  }

  public long bytesAdded() {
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

  /** Flags this change as replaced by a later change of the row in the same batch. */
  public void supersede() {
    superseded = true;
  }

  /** Whether this change needs a log record. */
  public boolean isLogged() {
    return kind != Kind.LOCAL && !superseded;
  }

  @Override
  public long weightBytes() {
    long bytes = 64L + key.bytes().length;
    return switch (kind) {
      case PUT -> bytes + after.entry().elements().weightBytes();
      case HEAD -> bytes + value().length + after.entry().elements().weightBytes();
      case ROW, BODY_MOVE -> bytes + value().length;
      case MOVE -> bytes + move().source().bytes().length;
      case DELTA, PATCH -> bytes + deltaBytes;
      case SPLICE -> bytes + splice().middle().elements().weightBytes();
      case ATTACH, REMOVE, LOCAL -> bytes;
    };
  }

  /** How much more memory a large collection takes after the change; 0 for other entries. */
  public long treeGrowthBytes() {
    return after().entry().elements() instanceof TreeElements
        ? after().entry().weightBytes() - before().entry().weightBytes()
        : 0;
  }
}
