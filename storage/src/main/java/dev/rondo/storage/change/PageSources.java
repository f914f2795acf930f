package dev.rondo.storage.change;

import dev.rondo.storage.key.Key;
import dev.rondo.storage.tree.PageSource;

/** Reads the pages of the trees of rows. */
public interface PageSources {
  /** The present pages of a tree; all can be read while the row's lock is held. */
  PageSource now(Key physical, long collection);
}
