package dev.rondo.storage.rocksdb;

import dev.rondo.storage.entry.Elements;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.tree.PageSource;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A row that is newer than the table's, with what is needed to replace that one. Changed under the
 * key's lock; read by any thread.
 */
final class ChangedRow {
  /**
   * The approximate memory of this object and its map entries, besides the bytes of the row's key.
   */
  private static final int OVERHEAD_BYTES = 160;

  private final Key key;
  private final int keyHash;

  // the links of ChangedRowMap
  volatile @Nullable ChangedRow nextInBucket;
  volatile @Nullable ChangedRow nextInSlot;

  /** The time under which the expiry index has the table's row. */
  private long tableIndexMillis;

  /** The collection of the table's row; 0 for none. */
  private long tableCollection;

  /** The tree of the table's row, if it was needed for the change. */
  private volatile @Nullable TreeElements tableTree;

  /** The drafts that the row has taken, as the table has their pages. */
  private List<TreeElements> drafts = List.of();

  private boolean isInTable;

  /** False while the row in the table is unknown: see {@link LogReplay}. */
  private boolean knowsTable;

  private boolean replacedPages;

  /** The part of its weight that is counted in the generation that is being written. */
  private long sharedBytes;

  private volatile StoredRow row;
  private volatile int lastUseSecond;

  /** Whether the contents were in memory before the first change, or were read since. */
  private volatile boolean wasRead;

  /**
   * @param before the table's row, or the one that the table will have when this one is written
   */
  ChangedRow(Key key, StoredRow before, StoredRow row, int nowSecond) {
    this.key = key;
    this.keyHash = key.hash();
    this.row = row;
    this.lastUseSecond = nowSecond;
    this.wasRead = before.entry().isLoaded() && !before.entry().isTombstone();
    replaces(before);
  }

  /** Notes the table's row, of which the version is enough. */
  void replaces(StoredRow before) {
    tableIndexMillis = before.indexedExpiryMillis();
    isInTable = !before.isAbsent();
    Elements elements = before.entry().elements();
    tableCollection = elements.collection();
    tableTree = elements instanceof TreeElements tree ? tree : null;
    knowsTable = true;
  }

  /** The table's row was not looked up; that must be done before this one is written. */
  void replacesUnknownRow() {
    knowsTable = false;
  }

  boolean knowsTable() {
    return knowsTable;
  }

  Key key() {
    return key;
  }

  boolean isOf(Key other) {
    return keyHash == other.hash() && key.equals(other);
  }

  StoredRow row() {
    return row;
  }

  void become(StoredRow changed, int nowSecond) {
    row = changed;
    lastUsed(nowSecond);
  }

  /**
   * The table has the pages that this row had before its first change: they are not held in memory
   * any more.
   *
   * @param source has them
   */
  void release(PageSource source) {
    TreeElements before = tableTree;
    if (before != null) {
      tableTree = before.withoutStored(source);
    }
    if (row.entry().elements() instanceof TreeElements tree
        && tree.collection() == tableCollection) {
      row = new StoredRow(row.entry().with(tree.withoutStored(source)), row.indexedExpiryMillis());
    }
  }

  void attached(TreeElements draft) {
    drafts = Stream.concat(drafts.stream(), Stream.of(draft)).toList();
  }

  /**
   * Whether the old pages are still to be deleted; true only once. A tree that is stored again
   * cannot say which old pages it uses.
   */
  boolean beginsToReplacePages() {
    boolean isFirst = !replacedPages;
    replacedPages = true;
    return isFirst;
  }

  List<TreeElements> drafts() {
    return drafts;
  }

  /** The contents are used. */
  void use(int nowSecond) {
    lastUsed(nowSecond);
    if (!wasRead) {
      wasRead = true;
    }
  }

  void lastUsed(int second) {
    if (lastUseSecond != second) {
      lastUseSecond = second;
    }
  }

  int lastUseSecond() {
    return lastUseSecond;
  }

  boolean wasRead() {
    return wasRead;
  }

  long tableIndexMillis() {
    return tableIndexMillis;
  }

  long tableCollection() {
    return tableCollection;
  }

  @Nullable TreeElements tableTree() {
    return tableTree;
  }

  /** Whether the table has a row of this key, which must be replaced or deleted. */
  boolean isInTable() {
    return isInTable;
  }

  long weightBytes() {
    return weigh(key, row) - sharedBytes;
  }

  void shares(long bytes) {
    sharedBytes = bytes;
  }

  static long weigh(Key key, StoredRow row) {
    return OVERHEAD_BYTES + key.bytes().length + row.entry().weightBytes();
  }
}
