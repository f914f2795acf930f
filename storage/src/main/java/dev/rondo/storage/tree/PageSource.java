package dev.rondo.storage.tree;

/** Where the pages of one tree are read from. */
public interface PageSource {
  /** Of trees whose pages are all in memory. */
  PageSource NONE =
      id -> {
        throw new IllegalStateException("page " + id + " of a tree that is in memory as a whole");
      };

  /**
   * Reads a page; may wait for the disk.
   *
   * @throws dev.rondo.storage.StoreException when it cannot be read, or is not there any more
   *     because the tree was changed
   */
  Page load(long id);

  /**
   * Keeps the pages readable after the call that passed their tree has returned.
   *
   * @return ends that; to be run once
   */
  default Runnable pin() {
    return () -> {};
  }
}
