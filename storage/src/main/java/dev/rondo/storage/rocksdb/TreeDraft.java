package dev.rondo.storage.rocksdb;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Draft;
import dev.rondo.storage.tree.Page;
import dev.rondo.storage.tree.PageSource;
import org.jspecify.annotations.Nullable;

/**
 * A draft whose pages go straight to the table, without the log. A {@linkplain DraftMarks mark}
 * says that no row of the table has them yet. The log only records that a row takes the finished
 * tree.
 */
final class TreeDraft implements Draft {
  private final RocksParts parts;
  private final Key key;
  private final Key physical;
  private final long removals;
  private final long collection;
  private final PageSource pages;
  private final TableBatch batch;
  private volatile @Nullable TreeElements stored;
  private volatile boolean isSealed;
  private volatile boolean isAttached;
  private volatile boolean isClosed;

  private TreeDraft(RocksParts parts, Key key) {
    this.parts = parts;
    this.key = key;
    this.removals = parts.databases().removals();
    this.physical = parts.databases().physical(key);
    this.collection = parts.pages().newCollection();
    this.pages = parts.pages().now(physical, collection);
    this.batch =
        new TableBatch(parts.files(), parts.pages(), new BulkYield(parts::lookUps)::countPage);
  }

  static TreeDraft begin(RocksParts parts, Key key) {
    TreeDraft draft = new TreeDraft(parts, key);
    try {
      // a removal of everything that is still in the log would delete the new pages, too
      parts.table().writeRemovals();
      parts
          .files()
          .put(parts.files().meta(), DraftMarks.key(draft.physical, draft.collection), new byte[0]);
    } catch (StoreException e) {
      draft.close();
      throw e;
    }
    parts.pages().drafts().put(draft.collection, draft);
    return draft;
  }

  @Override
  public TreeElements store(TreeElements elements) {
    requireValid();
    if (isAttached || (elements.collection() != 0 && elements.collection() != collection)) {
      throw new IllegalStateException("the tree belongs to a row");
    }
    parts.guard().requireRoom();
    isSealed = false;
    TreeElements next = elements.keptAs(collection);
    batch.putTree(physical, stored, next);
    batch.write();
    TreeElements released = next.released().from(this::load);
    stored = released;
    return released;
  }

  private Page load(long id) {
    if (isClosed && !isAttached) {
      throw StoreException.closed(); // its pages are gone, and its key is not damaged
    }
    requireValid();
    return pages.load(id);
  }

  private void requireValid() {
    if (removals != parts.databases().removals()
        || !physical.equals(parts.databases().physical(key))) {
      throw StoreException.overloaded("the database was replaced while a collection was built");
    }
  }

  @Override
  public void seal() {
    parts.files().flush();
    isSealed = true;
  }

  /** The change that gives this tree to its row; to be published under the row's lock. */
  RowChange attach(Key row, StoredRow before, Entry entry) {
    requireValid();
    TreeElements tree = stored;
    if (!isSealed || tree == null || entry.elements() != tree || !row.equals(physical)) {
      throw new IllegalStateException("not the sealed draft of " + row);
    }
    return RowChange.attach(physical, before, entry.with(tree.from(pages)));
  }

  /** The row has the tree. */
  void attached() {
    isAttached = true;
  }

  @Override
  public void close() {
    isClosed = true;
    batch.close();
    if (parts.pages().drafts().remove(collection) != null) {
      DraftMarks.discard(parts.files(), DraftMarks.key(physical, collection));
    }
  }
}
