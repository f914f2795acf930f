package dev.rondo.storage.pages;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.change.PhysicalDatabases;
import dev.rondo.storage.change.RowChange;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Draft;
import dev.rondo.storage.table.DraftMarkers;
import dev.rondo.storage.table.Family;
import dev.rondo.storage.table.Table;
import dev.rondo.storage.tree.Page;
import dev.rondo.storage.tree.PageSource;
import org.jspecify.annotations.Nullable;

/**
 * A draft whose pages go straight to the table, without the log. A {@linkplain DraftMarkers marker}
 * says that no row of the table has them yet. The log only records that a row takes the finished
 * tree.
 */
public final class TreeDraft implements Draft {
  private final TreePages trees;
  private final Table table;
  private final PhysicalDatabases databases;
  private final Runnable requireRoom;
  private final Key key;
  private final Key physical;
  private final long removals;
  private final long collection;
  private final PageSource pages;
  private final Table.Batch batch;
  private final BulkYield bulk;
  private volatile @Nullable TreeElements stored;
  private volatile boolean isSealed;
  private volatile boolean isAttached;
  private volatile boolean isClosed;

  /**
   * Creates a draft that is to be {@linkplain #begin begun}.
   *
   * @param requireRoom throws if the disk is too full
   */
  public TreeDraft(
      Key key, TreePages trees, Table table, PhysicalDatabases databases, Runnable requireRoom) {
    this.trees = trees;
    this.table = table;
    this.databases = databases;
    this.requireRoom = requireRoom;
    this.key = key;
    this.removals = databases.removals();
    this.physical = databases.physical(key);
    this.collection = trees.newCollection();
    this.pages = trees.now(physical, collection);
    this.batch = table.newBatch();
    this.bulk = trees.newBulkYield();
  }

  /**
   * Writes the marker.
   *
   * @param writeRemovals brings removals of everything into the table: from the log, one would
   *     delete the new pages, too
   */
  public TreeDraft begin(Runnable writeRemovals) {
    try {
      writeRemovals.run();
      table.put(Family.META, DraftMarkers.key(physical, collection), new byte[0]);
    } catch (StoreException e) {
      close();
      throw e;
    }
    trees.drafts().put(collection, this);
    return this;
  }

  @Override
  public TreeElements store(TreeElements elements) {
    requireValid();
    if (isAttached || (elements.collection() != 0 && elements.collection() != collection)) {
      throw new IllegalStateException("the tree belongs to a row");
    }
    requireRoom.run();
    isSealed = false;
    TreeElements next = elements.keptAs(collection);
    trees.store(physical, stored, next, batch, bulk::countPage);
    batch.write();
    TreeElements released = next.released().from(this::load);
    stored = released;
    return released;
  }

  private Page load(long id) {
    if (isClosed && !isAttached) {
      throw StoreException.closed(); // the draft's pages are gone, and its key is not damaged
    }
    requireValid();
    return pages.load(id);
  }

  private void requireValid() {
    if (removals != databases.removals() || !physical.equals(databases.physical(key))) {
      throw StoreException.overloaded("the database was replaced while a collection was built");
    }
  }

  @Override
  public void seal() {
    table.flush();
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
    if (trees.drafts().remove(collection) != null) {
      DraftMarkers.discard(table, DraftMarkers.key(physical, collection));
    }
  }
}
