package dev.rondo.storage.tree;

import dev.rondo.storage.bytes.ByteCursor;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A reference to a page, with a summary of everything below it. It holds a new page itself until
 * the page is stored, and gets its id then.
 */
public final class PageRef {
  /** The id of a page that is not stored. */
  static final long UNSTORED = 0;

  private final byte[] firstKey;

  // Copies that save a search one cache miss for each child that it passes.
  private final long keyPrefix;
  private final int count;

  private final Summary summary;
  private final @Nullable Page page;
  private volatile long id;

  /** A page that is stored. */
  PageRef(byte[] firstKey, Summary summary, long id) {
    this.firstKey = firstKey;
    this.keyPrefix = prefixOf(firstKey);
    this.count = summary.count();
    this.summary = summary;
    this.page = null;
    this.id = id;
  }

  /** A new page. */
  PageRef(byte[] firstKey, Summary summary, Page page) {
    this.firstKey = firstKey;
    this.keyPrefix = prefixOf(firstKey);
    this.count = summary.count();
    this.summary = summary;
    this.page = page;
  }

  /** A key that is not higher than any key below. */
  byte[] firstKey() {
    return firstKey;
  }

  /** The first eight bytes of a key, padded with zeros. */
  static long prefixOf(byte[] key) {
    return ByteCursor.wrap(key.length < Long.BYTES ? Arrays.copyOf(key, Long.BYTES) : key)
        .getLong();
  }

  /** Whether {@link #firstKey} is not higher than a key, which has this {@link #prefixOf}. */
  boolean beginsBy(byte[] key, long prefix) {
    return keyPrefix == prefix
        ? Arrays.compareUnsigned(firstKey, key) <= 0
        : Long.compareUnsigned(keyPrefix, prefix) < 0;
  }

  /** The number of elements below. */
  int count() {
    return count;
  }

  Summary summary() {
    return summary;
  }

  long id() {
    return id;
  }

  boolean isStored() {
    return id != UNSTORED;
  }

  /** Gives a new page its id. */
  void storedAs(long newId) {
    id = newId;
  }

  /** The same reference without the page, which must be stored. */
  PageRef released() {
    if (!isStored()) {
      throw new IllegalStateException("a page that is not stored is given up");
    }
    return page == null ? this : new PageRef(firstKey, summary, id);
  }

  /** The same reference without the pages that are stored, here and below. */
  PageRef withoutStored() {
    if (isStored()) {
      return released();
    }
    if (!(page instanceof Page.Inner inner)) {
      return this;
    }
    PageRef[] children = new PageRef[inner.children().length];
    for (int i = 0; i < children.length; i++) {
      children[i] = inner.children()[i].withoutStored();
    }
    return new PageRef(firstKey, summary, new Page.Inner(children, inner.overLeaves()));
  }

  /** About how many bytes the pages take that are held here and below. */
  public long heldBytes() {
    if (page == null) {
      return 0;
    }
    long bytes = page.weightBytes();
    if (page instanceof Page.Inner inner) {
      for (PageRef child : inner.children()) {
        bytes += child.heldBytes();
      }
    }
    return bytes;
  }

  /** The page, if it is held here. */
  @Nullable Page held() {
    return page;
  }

  Page page(PageSource source) {
    Page here = page;
    return here != null ? here : source.load(id);
  }
}
