package dev.rondo.storage.change;

import dev.rondo.storage.entry.TreeElements;

/** What a change needs to keep a collection in a tree. */
public interface NewTrees {
  /** A new id for a tree. */
  long newCollection();

  /** The number of elements from which a collection is stored as a tree. */
  default int minElements() {
    return TreeElements.MIN_ELEMENTS;
  }
}
