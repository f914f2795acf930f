package dev.rondo.storage.tree;

import java.util.Arrays;

/** A part of a tree that is read and written as a whole. Immutable. */
@SuppressWarnings("ArrayRecordComponent") // never compared
public sealed interface Page {
  /** About how many bytes it takes in memory, without pages that it refers to. */
  int weightBytes();

  /** The same page, which does not keep the pages in memory that it refers to; all are stored. */
  Page alone();

  /** Elements; at least one, unless the tree is empty. */
  record Leaf(ElementRun elements) implements Page {
    @Override
    public Page alone() {
      return this;
    }

    @Override
    public int weightBytes() {
      return elements.weightBytes();
    }
  }

  /**
   * References to further pages, in the order of the keys below them.
   *
   * @param children at least one
   * @param overLeaves whether they are leaves
   */
  record Inner(PageRef[] children, boolean overLeaves) implements Page {
    static final int CHILD_BYTES = 136;

    @Override
    public Page alone() {
      PageRef[] references = new PageRef[children.length];
      Arrays.setAll(references, i -> children[i].released());
      return new Inner(references, overLeaves);
    }

    /** The child below which a key stands or would stand. */
    int childOf(byte[] key) {
      long prefix = PageRef.prefixOf(key);
      int low = 0;
      int high = children.length - 1;
      while (low < high) {
        int middle = (low + high + 1) >>> 1;
        if (children[middle].beginsBy(key, prefix)) {
          low = middle;
        } else {
          high = middle - 1;
        }
      }
      return low;
    }

    @Override
    public int weightBytes() {
      int bytes = 64;
      for (PageRef child : children) {
        bytes += CHILD_BYTES + child.firstKey().length;
      }
      return bytes;
    }
  }
}
