package dev.rondo.storage.pages;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.change.BatchOperation;
import dev.rondo.storage.change.NewTrees;
import dev.rondo.storage.change.PageSources;
import dev.rondo.storage.change.RowChange;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.Mutation;
import dev.rondo.storage.store.StoreTransaction;
import dev.rondo.storage.table.Family;
import dev.rondo.storage.table.PageKeys;
import dev.rondo.storage.table.Table;
import dev.rondo.storage.table.UnreadableRows;
import dev.rondo.storage.tree.Page;
import dev.rondo.storage.tree.PageCodec;
import dev.rondo.storage.tree.PageSource;
import dev.rondo.storage.tree.PageTree;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The pages of all large collections: assigns their ids, reads them, and keeps some in a {@link
 * PageCache}.
 *
 * <p>Pages that were created since the row was written to the table are held by the row itself.
 * They get their ids when the row is written, and pages that it does not use any more are deleted
 * then. With the row's lock every page of it can be read; without the lock, call {@link #hold}
 * first.
 */
public final class TreePages implements PageSources, NewTrees {

  private static final int COUNTER_BITS = 40;

  private final Table table;
  private final UnreadableRows unreadable;
  private final PageCache cache;
  private final int minElements;
  private final LongSupplier requests;
  private final AtomicLong lastId;
  private final Map<Long, TreeDraft> drafts = new ConcurrentHashMap<>();

  /**
   * @param minElements from how many elements on a collection is a tree
   * @param opens how often the store was opened, this time included
   * @param requests counts the look-ups of rows
   */
  public TreePages(
      Table table,
      UnreadableRows unreadable,
      PageCache cache,
      int minElements,
      long opens,
      LongSupplier requests) {
    this.table = table;
    this.unreadable = unreadable;
    this.lastId = new AtomicLong(opens << COUNTER_BITS);
    this.cache = cache;
    this.minElements = minElements;
    this.requests = requests;
  }

  /**
   * Replaces the pages of a stored tree, if there is one, by those of another.
   *
   * @param beforePage runs for each new page
   */
  public void store(
      Key physical,
      @Nullable TreeElements stored,
      TreeElements tree,
      Table.Batch batch,
      Runnable beforePage) {
    tree.store(
        stored,
        new PageTree.PageStore() {
          @Override
          public long store(Page page) {
            beforePage.run();
            byte[] encoded = PageCodec.encode(page);
            long id = lastId.incrementAndGet();
            cache.put(id, page, encoded);
            batch.put(Family.PAGES, PageKeys.key(physical, tree.collection(), id), encoded);
            return id;
          }

          @Override
          public void free(long id) {
            cache.remove(id); // only snapshots still need it
            batch.delete(Family.PAGES, PageKeys.key(physical, tree.collection(), id));
          }
        });
  }

  /** Lets other threads run during long work on one collection. */
  BulkYield newBulkYield() {
    return new BulkYield(requests);
  }

  @Override
  public int minElements() {
    return minElements;
  }

  @Override
  public long newCollection() {
    return PageKeys.MOVABLE | lastId.incrementAndGet();
  }

  /** A number for the move of a tree, higher than those of all earlier moves. */
  public long newMove() {
    return lastId.incrementAndGet();
  }

  /** What a mutation's outcome means for a row; null when it does not change. */
  public @Nullable RowChange change(Key physical, StoredRow before, Mutation.Outcome<?> outcome) {
    Entry entry = outcome.entry();
    TreeDraft draft =
        entry != null && entry.isTemporary() ? drafts.get(entry.elements().collection()) : null;
    return entry != null && draft != null
        ? draft.attach(physical, before, entry)
        : RowChange.of(physical, before, outcome, this);
  }

  /** A change is about to be published: a draft that it attaches belongs to its row. */
  public void publishing(BatchOperation operation) {
    if (operation instanceof RowChange change && change.kind() == RowChange.Kind.ATTACH) {
      Objects.requireNonNull(drafts.remove(change.after().entry().elements().collection()))
          .attached();
    }
  }

  /** The trees that are being built, by their collection. */
  Map<Long, TreeDraft> drafts() {
    return drafts;
  }

  @Override
  public PageSource now(Key physical, long collection) {
    return new Source(physical, collection, null, null);
  }

  /** Whether using a row's contents may need pages that are not in memory. */
  public static boolean needsPages(StoredRow row) {
    return row.entry().isTemporary();
  }

  /**
   * A row whose contents can be used until it is closed, even if it changes meanwhile.
   *
   * @param row the stored row; a caller without the lock must check afterwards that it has not
   *     changed
   */
  public StoreTransaction.Held hold(Key physical, StoredRow row) {
    return needsPages(row)
        ? new Pinned(physical, row.entry())
        : StoreTransaction.Held.of(row.entryOrNull());
  }

  /** Whether all pages of a stored row can be read. */
  public boolean areWhole(Key physical, StoredRow row) {
    try (StoreTransaction.Held held = hold(physical, row)) {
      Entry entry = held.entry();
      if (entry != null) {
        entry.readAllPages();
      }
      return true;
    } catch (StoreException e) {
      if (e.kind() != StoreException.Kind.UNREADABLE) {
        throw e;
      }
      return false;
    }
  }

  /** Limits the pages that some work uses, until it is closed; see {@link PageMiss}. */
  public final class Allowance implements AutoCloseable {
    private int pagesLeft;
    private int readsLeft;
    private volatile boolean isOpen = true;

    private Allowance(int maxPages, int maxReads) {
      this.pagesLeft = maxPages;
      this.readsLeft = maxReads;
    }

    /**
     * A row within this allowance. Without disk reads it needs no lock: cached pages never change.
     */
    public StoredRow limit(Key physical, StoredRow row) {
      if (!needsPages(row)) {
        return row;
      }
      TreeElements tree = (TreeElements) row.entry().elements();
      return row.with(tree.from(new Source(physical, tree.collection(), null, this)));
    }

    private void take(boolean isCached) {
      if (isOpen && (pagesLeft-- <= 0 || (!isCached && readsLeft-- <= 0))) {
        throw new PageMiss();
      }
    }

    /** Lifts the limits, because the results of the work are stored, and read later. */
    @Override
    public void close() {
      isOpen = false;
    }
  }

  /** Allows {@code maxPages} cached pages, besides those that the rows hold. */
  public Allowance allowCached(int maxPages) {
    return new Allowance(maxPages, 0);
  }

  /**
   * Applies a mutation to a large collection, unless that takes too long.
   *
   * @param row the stored row, under its lock
   * @param maxPages how many pages it may use besides those that the row holds
   * @param maxReads how many of them it may read from the disk
   * @return null when it needs more
   */
  public <T extends @Nullable Object> Mutation.@Nullable Outcome<T> applyWithin(
      Key physical, StoredRow row, Mutation<T> mutation, int maxPages, int maxReads) {
    try (Allowance allowance = new Allowance(maxPages, maxReads)) {
      Mutation.Outcome<T> outcome = mutation.apply(allowance.limit(physical, row).entry());
      Entry after = outcome.entry();
      // a collection that became small is read here, and not by the caller
      return after == null
          ? outcome
          : new Mutation.Outcome<>(outcome.result(), outcome.action(), after.fitting(minElements));
    } catch (PageMiss missing) {
      return null;
    }
  }

  /** An entry whose pages are read from a snapshot. */
  private final class Pinned implements StoreTransaction.Held, PageSource {
    private final AtomicInteger users = new AtomicInteger(1);
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final BulkYield bulk = newBulkYield();
    private final Table.Snapshot snapshot;
    private final Source source;
    private final Entry entry;

    Pinned(Key physical, Entry current) {
      TreeElements tree = (TreeElements) current.elements();
      snapshot = table.snapshot();

      source = new Source(physical, tree.collection(), snapshot, null);
      entry = current.with(tree.from(this));
    }

    @Override
    public Entry entry() {
      return entry;
    }

    @Override
    public Page load(long id) {
      bulk.countPage();
      return source.load(id);
    }

    @Override
    public Runnable pin() {
      if (users.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0) {
        throw new IllegalStateException("the snapshot was released");
      }
      return this::release;
    }

    @Override
    public void close() {
      if (isClosed.compareAndSet(false, true)) {
        release();
      }
    }

    private void release() {
      if (users.decrementAndGet() == 0) {
        source.closed = true;
        snapshot.close();
      }
    }
  }

  /** Where one tree's pages are read from. */
  private final class Source implements PageSource {
    private final Key physical;
    private final long collection;
    private final Table.@Nullable Snapshot asOf;
    private final @Nullable Allowance allowance;
    private volatile boolean closed;

    Source(
        Key physical,
        long collection,
        Table.@Nullable Snapshot asOf,
        @Nullable Allowance allowance) {
      this.allowance = allowance;
      this.physical = physical;
      this.collection = collection;
      this.asOf = asOf;
    }

    @Override
    public Page load(long id) {
      if (closed) {
        throw new IllegalStateException("a page is read after the row was given back");
      }
      Page cached = cache.get(id);
      if (allowance != null) {
        allowance.take(cached != null);
      }
      return cached != null ? cached : read(id);
    }

    @Override
    public Runnable pin() {
      if (allowance != null && allowance.isOpen) {
        throw new PageMiss(); // a thread of the store has a snapshot
      }
      throw new IllegalStateException("these pages can only be read under the lock of their row");
    }

    /** A collection is unreadable if one of its pages is. */
    private Page read(long id) {
      byte[] bytes = null;
      try {
        byte[] key = PageKeys.key(physical, collection, id);
        bytes = asOf == null ? table.get(Family.PAGES, key) : asOf.get(Family.PAGES, key);
        if (bytes != null) {
          Page page = PageCodec.decode(bytes);
          cache.put(id, page, bytes);
          return page;
        }
      } catch (StoreException e) {
        if (e.kind() != StoreException.Kind.CORRUPT) {
          throw e;
        }
      }
      throw unreadable.failure(physical, bytes);
    }
  }

  /** The weight of all pages in memory, in bytes. */
  public long weightBytes() {
    return cache.weightBytes();
  }
}
