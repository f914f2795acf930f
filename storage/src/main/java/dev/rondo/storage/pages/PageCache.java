package dev.rondo.storage.pages;

import dev.rondo.storage.tree.Page;
import dev.rondo.storage.tree.PageCodec;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Recently used pages of large collections, by their ids. A page never changes, and an id is never
 * used twice, so the cache is never out of date. Thread-safe.
 *
 * <p>Leaves are kept as one array each, so the collector has little to visit. Inner pages are few
 * and used often, so they are kept decoded.
 */
public final class PageCache {
  private static final int OVERHEAD_BYTES = 120;

  private final ClockMap<Long, Cached> byId = new ClockMap<>();
  private volatile long maxBytes;

  public PageCache(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  private static final class Cached extends ClockMap.Value {
    final Supplier<Page> page;

    Cached(int bytes, Supplier<Page> page) {
      super(OVERHEAD_BYTES + bytes);
      this.page = page;
    }
  }

  public @Nullable Page get(long id) {
    Cached cached = byId.get(id);
    return cached == null ? null : cached.page.get();
  }

  /**
   * Keeps a page.
   *
   * @param encoded the same page; must not be changed afterwards
   */
  public void put(long id, Page page, byte[] encoded) {
    Page alone = page.alone();
    Cached cached =
        alone instanceof Page.Leaf
            ? new Cached(encoded.length, () -> PageCodec.decode(encoded))
            : new Cached(alone.weightBytes(), () -> alone);
    byId.put(id, cached, maxBytes);
  }

  void remove(long id) {
    byId.remove(id);
  }

  /** Sets the limit, and evicts what exceeds it; not for event loops. */
  public void resize(long bytes) {
    maxBytes = bytes;
    byId.evict(bytes, byId.weightBytes());
  }

  public long weightBytes() {
    return byId.weightBytes();
  }
}
