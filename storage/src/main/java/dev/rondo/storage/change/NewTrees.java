package dev.rondo.storage.change;

import dev.rondo.storage.entry.TreeElements;

/** What a change needs to keep a collection in a tree. */
public interface NewTrees {
  /** A new id for a tree. */
  long newCollection();

  /** From how many elements on a collection is a tree. */
  default int minElements() {
    return TreeElements.MIN_ELEMENTS;
  }
}
