package dev.rondo.storage.engine;

import dev.rondo.storage.memory.RowMemory;
import dev.rondo.storage.pages.PageCache;
import dev.rondo.storage.store.StoreSettings;

/**
 * Divides the heap memory of a store between rows and the pages of large collections. Pages always
 * get a small part, and otherwise what no rows need.
 */
final class MemoryShares {
  private static final int MIN_PAGES_SHARE = 16;

  /** Evicted pages are garbage, for which the collector needs as much room again. */
  private static final int PAGE_FACTOR = 2;

  private final long keptBytes;
  private final PageCache pages;
  private volatile long lentBytes;

  MemoryShares(StoreSettings settings) {
    this.keptBytes = settings.cacheBytes();
    this.lentBytes = settings.lentBytes();
    this.pages = new PageCache(keptBytes / MIN_PAGES_SHARE);
  }

  PageCache pages() {
    return pages;
  }

  void lend(long bytes) {
    lentBytes = bytes;
  }

  RowMemory.Limits ofRows() {
    long kept =
        keptBytes - PAGE_FACTOR * Math.min(pages.weightBytes(), keptBytes / MIN_PAGES_SHARE);
    return new RowMemory.Limits(kept, kept + lentBytes);
  }

  /** Applies the present shares; called regularly. */
  void share(RowMemory rows) {
    rows.limiter().resize(ofRows());
    pages.resize(
        Math.max(
            keptBytes / MIN_PAGES_SHARE, (keptBytes - rows.limiter().weightBytes()) / PAGE_FACTOR));
  }
}
