package dev.rondo.server.simulation;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.store.Draft;
import dev.rondo.storage.store.StoreTransaction;
import dev.rondo.storage.tree.Page;
import dev.rondo.storage.tree.PageTree;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Imitates the entries of a disk store: all but the smallest collections are trees, whose pages are
 * valid only until the call that passed the entry returns. Any later use fails.
 */
final class SimPages implements Draft {
  /** From here on collections are large. */
  private static final int MIN_ELEMENTS = 4;

  private final Map<Long, Page> pages = new HashMap<>();
  private long lastId;
  private @Nullable TreeElements draft;
  private boolean closed;

  static StoreTransaction.Held hold(@Nullable Entry entry) {
    SimPages pages = new SimPages();
    Entry lent = pages.lend(entry);
    return new StoreTransaction.Held() {
      @Override
      public @Nullable Entry entry() {
        return lent;
      }

      @Override
      public void close() {
        pages.close();
      }
    };
  }

  @Nullable Entry lend(@Nullable Entry entry) {
    return entry != null
            && entry.inMemory().fitting(MIN_ELEMENTS).elements() instanceof TreeElements tree
        ? entry.with(replace(null, tree.keptAs(1)))
        : entry;
  }

  @Override
  public TreeElements store(TreeElements elements) {
    draft = replace(draft, elements.keptAs(2));
    return draft;
  }

  private TreeElements replace(@Nullable TreeElements before, TreeElements tree) {
    tree.store(
        before,
        new PageTree.PageStore() {
          @Override
          public long store(Page page) {
            pages.put(++lastId, page.alone());
            return lastId;
          }

          @Override
          public void free(long id) {
            pages.remove(id);
          }
        });
    return tree.released().from(this::load);
  }

  private Page load(long id) {
    if (closed || !pages.containsKey(id)) {
      throw new AssertionError("a page is read that may be gone");
    }
    return pages.get(id);
  }

  @Override
  public void seal() {
    // the store copies the elements when a row takes them
  }

  @Override
  public void close() {
    closed = true;
  }
}
