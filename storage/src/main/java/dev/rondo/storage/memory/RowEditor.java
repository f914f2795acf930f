package dev.rondo.storage.memory;

import dev.rondo.storage.change.RowChange;
import dev.rondo.storage.entry.Body;
import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.version.HybridInstant;
import org.jspecify.annotations.Nullable;

/**
 * Applies changes to the rows in memory, and undoes them. A head changes in place, unless the
 * table's writer still needs its old state. The caller holds the key's lock.
 */
final class RowEditor {
  /** A new row whose last write is older comes from a ring change or a repair. */
  private static final long MOVED_AGE_MILLIS = 60_000;

  private final Watermark watermark;

  RowEditor(Watermark watermark) {
    this.watermark = watermark;
  }

  /**
   * @param knowsTable false if the change was made without looking up the table's row
   */
  void apply(RowChange change, Generation generation, boolean knowsTable, int nowSecond) {
    RowTable rows = generation.rows;
    int rowHash = rows.rowHashOf(change.key());
    RowIndex index = rows.indexOf(rowHash);
    index.lock();
    try {
      int place = rows.placeOf(index, rowHash, change.key());
      if (place != RowIndex.NOWHERE) {
        Head head = rows.head(index, place);
        if (head.generation() == generation.number && changesOnlyValue(change, head)) {
          change.shown(generation.number, false);
          head.overwrite(change.value());
          head.lastUse(nowSecond);
          return;
        }
      }
      replace(change, generation, rowHash, place, knowsTable, nowSecond);
    } finally {
      index.unlock();
    }
  }

  /**
   * Whether a change only overwrites the head's value with one of the same length. That holds for
   * most touches, and most changes of a counter or a field.
   */
  private static boolean changesOnlyValue(RowChange change, Head head) {
    StoredRow after = change.after();
    return change.kind() == RowChange.Kind.ROW
        && change.value().length == head.valueLength()
        && after.indexedExpiryMillis() == change.before().indexedExpiryMillis()
        && (after.body() == null ? head.is(Head.WHOLE) : Contents.isCached(head.contents()));
  }

  /**
   * Writes the whole head, under its latch.
   *
   * @param place of the present head, or {@link RowIndex#NOWHERE}
   */
  private void replace(
      RowChange change,
      Generation generation,
      int rowHash,
      int place,
      boolean knowsTable,
      int nowSecond) {
    RowTable rows = generation.rows;
    RowIndex index = rows.indexOf(rowHash);
    Key key = change.key();
    Head old = place == RowIndex.NOWHERE ? null : rows.head(index, place);
    long contents = old == null ? Contents.NONE : old.contents();
    change.shown(generation.number, old == null || watermark.has(old.generation()));
    boolean keepsBody = change.keepsBody();
    boolean isFirst = old == null || old.generation() != generation.number;
    ReplacedRow replaced;
    long weightBefore = 0;
    boolean keepsOld = false;
    if (old != null && !isFirst) {
      replaced = old.replaced(change.before().indexedExpiryMillis());
      weightBefore = weigh(rows, old);
    } else {
      replaced = knowsTable ? ReplacedRow.of(change.before()) : ReplacedRow.UNKNOWN;
      if (old != null && !change.wasWritten() && !old.is(Head.TAKEN)) {
        contents = supersede(rows, old, keepsBody, rowHash);
        keepsOld = true;
      }
    }
    StoredRow after = withBodyId(change.after(), generation.number);
    Head.Value value = change.hasValue() ? Head.Value.of(change) : valueOf(after);
    int bytes = value.headBytes(key, replaced);
    Head head =
        keepsOld
            ? add(rows, index, rowHash, key, bytes, old)
            : cellFor(rows, index, rowHash, key, bytes, old);
    byte[] encoded = change.encodedBody();
    if (old == null && !rows.contents.hasRoom() && isMovedSession(after, nowSecond)) {
      contents = Contents.NONE; // caching would evict a session that is in use
    } else if (encoded != null && (!keepsBody || Contents.isCached(contents))) {
      contents = rows.contents.replace(contents, encoded, rowHash);
    } else {
      contents = contentsOf(rows, contents, value, after, keepsBody, rowHash);
    }
    head.write(value, replaced, generation.number, contents, flagsOf(after, generation.number));
    if (old == null || change.changesEntry()) {
      head.lastUse(nowSecond);
    }
    generation.addWeight(weigh(rows, head) - weightBefore);
    if (isFirst) {
      generation.rowHashes.add(ScanChunk.cursorAt(head.slot(), key.hash()), rowHash);
    }
    if (change.addsIndexRow()) {
      generation.expiries.add(change.after().indexedExpiryMillis(), rowHash);
    }
    noteTrees(change, generation, isFirst);
  }

  /**
   * See {@link MemoryChanges#restore}. No generation has ended, so every head may change in place.
   */
  static void restore(
      Key key, int rowHash, Head.Value value, Generation generation, int nowSecond) {
    RowTable rows = generation.rows;
    RowIndex index = rows.indexOf(rowHash);
    index.lock();
    try {
      Head old = rows.find(index, rowHash, key);
      ReplacedRow replaced = old == null ? ReplacedRow.UNKNOWN : old.replaced();
      long weightBefore = old == null ? 0 : weigh(rows, old);
      rows.contents.free(old == null ? Contents.NONE : old.contents());
      Head head = cellFor(rows, index, rowHash, key, value.headBytes(key, replaced), old);
      int flags = value.kind() == Head.WHOLE ? Head.NEW_CONTENTS : 0;
      head.write(value, replaced, generation.number, Contents.NONE, flags);
      head.lastUse(nowSecond);
      generation.addWeight(weigh(rows, head) - weightBefore);
      if (old == null) {
        generation.rowHashes.add(ScanChunk.cursorAt(head.slot(), key.hash()), rowHash);
      }
    } finally {
      index.unlock();
    }
  }

  private static boolean isMovedSession(StoredRow row, int nowSecond) {
    Body body = row.body();
    return body != null
        && body.isLogged()
        && HybridInstant.of(row.entry().latestHybridTime()).millisWithLead()
            < nowSecond * 1000L - MOVED_AGE_MILLIS;
  }

  private static boolean hasStoredBody(StoredRow row) {
    Body body = row.body();
    return body != null && body.id() != Body.NO_ID;
  }

  /** Gives a new body its id. */
  private StoredRow withBodyId(StoredRow row, int generation) {
    Body body = row.body();
    return body == null || body.id() != Body.NO_ID
        ? row
        : new StoredRow(
            row.entry(), row.indexedExpiryMillis(), body.withId(watermark.bodyId(generation)));
  }

  private static Head.Value valueOf(StoredRow row) {
    return Head.Value.of(
        row, row.body() == null && !(row.entry().elements() instanceof TreeElements));
  }

  /** Leaves an old head to the table's writer, and returns the contents for the row's new head. */
  private static long supersede(RowTable rows, Head old, boolean keepsBody, int rowHash) {
    old.set(Head.SUPERSEDED);
    long contents = old.contents();
    if (old.is(Head.NEW_CONTENTS)) {
      return keepsBody ? rows.contents.duplicate(contents, rowHash) : Contents.NONE;
    }
    old.contents(Contents.NONE);
    return contents;
  }

  /**
   * Returns an indexed cell for a row's new head: the old cell if the head fits, or else a new one.
   */
  private static Head cellFor(
      RowTable rows, RowIndex index, int rowHash, Key key, int bytes, @Nullable Head old) {
    if (old == null) {
      return add(rows, index, rowHash, key, bytes, null);
    } else if (old.fits(bytes)) {
      return old;
    }
    Head head = rows.allocate(rowHash, key, bytes, old);
    index.move(rowHash, old.address, head.address);
    rows.heads.free(old.address);
    return head;
  }

  private static Head add(
      RowTable rows, RowIndex index, int rowHash, Key key, int bytes, @Nullable Head earlier) {
    Head head = rows.allocate(rowHash, key, bytes, earlier);
    index.add(rowHash, head.address);
    return head;
  }

  private static long contentsOf(
      RowTable rows, long before, Head.Value value, StoredRow row, boolean keepsBody, int rowHash) {
    if (value.kind() == Head.WHOLE || value.kind() == Head.REMOVED) {
      rows.contents.free(before);
      return Contents.NONE;
    }
    return keepsBody
        ? rows.contents.update(before, row, rowHash)
        : rows.contents.replace(before, row, rowHash);
  }

  private int flagsOf(StoredRow row, int generation) {
    Body body = row.body();
    boolean isNew = body == null || (!body.isLogged() && body.id() == watermark.bodyId(generation));
    return isNew ? Head.NEW_CONTENTS : 0;
  }

  /** The memory of a changed row that cannot be evicted. */
  private static long weigh(RowTable rows, Head head) {
    return head.capacity()
        + (head.is(Head.NEW_CONTENTS) ? rows.contents.weightBytes(head.contents()) : 0);
  }

  private static void noteTrees(RowChange change, Generation generation, boolean isFirst) {
    Elements after = change.after().entry().elements();
    if (after.collection() == 0 && change.before().entry().elements().collection() == 0) {
      if (change.kind() == RowChange.Kind.MOVE) {
        generation.moved(change.move());
      }
      return;
    }
    // an earlier change of this generation that noted nothing has replaced no tree
    ReplacedTrees trees =
        generation.trees.computeIfAbsent(
            change.key(), _ -> new ReplacedTrees(isFirst ? change.before() : StoredRow.ABSENT));
    if (after instanceof TreeElements tree) {
      // The tree shares its pages with the generation that is being written. Counted twice, one
      // busy collection would stop all writers. Half stay counted, because a change copies pages.
      if (isFirst && !change.wasWritten() && change.kind() == RowChange.Kind.DELTA) {
        trees.sharedBytes = change.before().entry().elements().memoryBytes() / 2;
        generation.addWeight(-trees.sharedBytes);
      }
      generation.weighedTree(tree.memoryBytes() - trees.sharedBytes);
      if (change.kind() == RowChange.Kind.ATTACH) {
        trees.attached(tree);
      }
    }
    if (change.kind() == RowChange.Kind.MOVE) {
      generation.moved(change.move());
    }
  }

  /**
   * Undoes a change that the log does not have; for the last change first. If its generation has
   * ended since, the key may have a head in both generations.
   */
  void undo(RowChange change, RowTable rows) {
    Key key = change.key();
    int rowHash = rows.rowHashOf(key);
    rows.visit(
        rowHash,
        (head, index, _) -> {
          if (!head.isOf(key) || head.generation() < change.generation()) {
            return true;
          }
          if (change.wasWritten()) {
            index.isComplete &= change.before().isAbsent();
            return false;
          }
          undo(change, rows, index, rowHash, head);
          return true;
        });
  }

  /**
   * Restores a head's earlier state. The row still counts as changed, because the table may not
   * have that state.
   */
  private void undo(RowChange change, RowTable rows, RowIndex index, int rowHash, Head head) {
    StoredRow before = change.before();
    int generation = head.generation();
    int superseded = head.is(Head.SUPERSEDED) ? Head.SUPERSEDED : 0;
    StoredRow row = withBodyId(before, generation);
    Head.Value value = valueOf(row);
    // a later head has described the lost state as the table's row
    ReplacedRow replaced =
        generation == change.generation()
            ? head.replaced(change.after().indexedExpiryMillis())
            : ReplacedRow.UNKNOWN;
    long contents =
        hasStoredBody(before) && !(change.keepsBody() && before.entry().isLoaded())
            ? undoBody(change, rows, head.contents(), rowHash)
            : contentsOf(rows, head.contents(), value, row, hasStoredBody(before), rowHash);
    int bytes = value.headBytes(change.key(), replaced);
    Head cell = cellFor(rows, index, rowHash, change.key(), bytes, head);
    cell.write(value, replaced, generation, contents, superseded | flagsOf(row, generation));
  }

  /**
   * Restores the contents of a row with a stored body. If they were not loaded, they are left to
   * the disk, because the contents in memory may be newer.
   */
  private static long undoBody(RowChange change, RowTable rows, long present, int rowHash) {
    rows.contents.free(present);

    Entry entry = change.before().entry();
    return entry.isLoaded()
        ? rows.contents.replaceByObject(Contents.NONE, entry.elements(), rowHash)
        : Contents.NONE;
  }
}
