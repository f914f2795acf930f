package dev.rondo.cluster.simulation;

import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.entry.EntryCodec;
import dev.rondo.storage.entry.StoredRow;
import dev.rondo.storage.entry.TreeElements;
import dev.rondo.storage.tree.Page;
import dev.rondo.storage.tree.PageSource;
import dev.rondo.storage.tree.PageTree;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Gives entries as a store on a disk does: collections that are not quite small are trees, whose
 * pages are there until the call that brought the entry returns. Whoever uses them later fails.
 */
final class SimPages implements AutoCloseable {
  /** From here on collections are large. */
  private static final int MIN_ELEMENTS = 4;

  private boolean closed;

  @Nullable Entry lend(@Nullable Entry entry) {
    if (entry == null
        || !(entry.inMemory().fitting(MIN_ELEMENTS).elements() instanceof TreeElements tree)) {
      return entry;
    }
    Map<Long, Page> pages = new HashMap<>();
    PageSource source =
        id -> {
          if (closed) {
            throw new IllegalStateException("a page is read that may be gone");
          }
          return Objects.requireNonNull(pages.get(id));
        };
    TreeElements stored = tree.keptAs(1);
    stored.store(
        null,
        new PageTree.PageStore() {
          @Override
          public long store(Page page) {
            pages.put(1L + pages.size(), page);
            return pages.size();
          }

          @Override
          public void free(long id) {
            throw new IllegalStateException("nothing was stored before");
          }
        });
    byte[] row = EntryCodec.encodeStored(StoredRow.of(entry.with(stored)));
    return EntryCodec.decodeStored(ByteBuffer.wrap(row), collection -> source).entry();
  }

  @Override
  public void close() {
    closed = true;
  }
}
