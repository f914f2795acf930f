package dev.rondo.storage.store;

import dev.rondo.storage.entry.TreeElements;

/**
 * A large collection that is built on the disk in steps, while its key still has its old entry. No
 * reader sees it, and a crash discards it. Once it is {@linkplain #seal sealed}, {@link
 * Store#mutate} can put an entry with these elements under the key, which takes constant time.
 *
 * <p>For one thread at a time, which may wait for the disk: see {@link Store#execute}. A draft
 * fails if its database was flushed or swapped meanwhile.
 */
public interface Draft extends AutoCloseable {
  /**
   * Writes the next state; earlier ones cannot be read any more.
   *
   * @param elements a new tree, or the last result after edits
   * @return the same elements, without pages in memory
   */
  TreeElements store(TreeElements elements);

  /** Fsyncs the last state. */
  void seal();

  /** Deletes the pages, unless a row has them now. */
  @Override
  void close();
}
