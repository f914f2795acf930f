package dev.rondo.storage.tree;

import org.jspecify.annotations.Nullable;

/**
 * A reference to a page, with a summary of everything below it. It holds a new page itself until
 * the page is stored, and gets its id then.
 */
public final class PageRef {
  /** The id of a page that is not stored. */
  static final long UNSTORED = 0;

  private final byte[] firstKey;

  // A copy that saves a search one cache miss for each child that it passes.
  private final int count;

  private final Summary summary;
  private final @Nullable Page page;
  private volatile long id;

  /** A page that is stored. */
  PageRef(byte[] firstKey, Summary summary, long id) {
    this.firstKey = firstKey;
    this.count = summary.count();
    this.summary = summary;
    this.page = null;
    this.id = id;
  }

  /** A new page. */
  PageRef(byte[] firstKey, Summary summary, Page page) {
    this.firstKey = firstKey;
    this.count = summary.count();
    this.summary = summary;
    this.page = page;
  }

  /** A key that is not higher than any key below. */
  byte[] firstKey() {
    return firstKey;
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

  /** This reference without the page, which must be stored. */
  PageRef released() {
    if (!isStored()) {
      throw new IllegalStateException("a page that is not stored is given up");
    }
    return page == null ? this : new PageRef(firstKey, summary, id);
  }

  /** This reference without the pages that are stored, here and below. */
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
    return new PageRef(firstKey, summary, inner.with(children));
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
