package dev.rondo.storage.tree;

import dev.rondo.storage.bytes.ByteCursor;
import dev.rondo.storage.bytes.ShortKeys;
import java.util.Arrays;

/** A part of a tree that is read and written as a whole. Immutable. */
@SuppressWarnings("ArrayRecordComponent") // never compared
public sealed interface Page {
  /** About how many bytes it takes in memory, without pages that it refers to. */
  int weightBytes();

  /** This page without the pages that it refers to in memory; all of them are stored. */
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
   * @param prefixes the beginning of each child's first key, so that a search reads no other child.
   *     That of the first child is never needed, and may be out of date
   */
  record Inner(PageRef[] children, boolean overLeaves, long[] prefixes) implements Page {
    static final int CHILD_BYTES = 136;

    Inner(PageRef[] children, boolean overLeaves) {
      this(children, overLeaves, new long[children.length]);
      Arrays.setAll(prefixes, i -> prefixOf(children[i].firstKey()));
    }

    /** The first eight bytes of a key, padded with zeros. */
    private static long prefixOf(byte[] key) {
      return ByteCursor.wrap(key.length < Long.BYTES ? Arrays.copyOf(key, Long.BYTES) : key)
          .getLong();
    }

    /** This page with as many other children. */
    @SuppressWarnings("ReferenceEquality") // identity is meant
    Inner with(PageRef[] others) {
      long[] changed = prefixes;
      for (int i = 1; i < others.length; i++) {
        if (others[i] != children[i] && others[i].firstKey() != children[i].firstKey()) {
          changed = changed == prefixes ? prefixes.clone() : changed;
          changed[i] = prefixOf(others[i].firstKey());
        }
      }
      return new Inner(others, overLeaves, changed);
    }

    @Override
    public Page alone() {
      PageRef[] references = new PageRef[children.length];
      Arrays.setAll(references, i -> children[i].released());
      return with(references);
    }

    /** The child below which a key stands or would stand. */
    int childOf(byte[] key) {
      long prefix = prefixOf(key);
      int low = 0;
      int high = children.length - 1;
      while (low < high) {
        int middle = (low + high + 1) >>> 1;
        int order = Long.compareUnsigned(prefixes[middle], prefix);
        if (order < 0 || (order == 0 && ShortKeys.compare(children[middle].firstKey(), key) <= 0)) {
          low = middle;
        } else {
          high = middle - 1;
        }
      }
      return low;
    }

    /** The number of elements before a child, counted from the nearer end of {@code total}. */
    int countBefore(int child, int total) {
      boolean isEarly = 2 * child < children.length;
      int sum = 0;
      for (int i = isEarly ? 0 : child; i < (isEarly ? child : children.length); i++) {
        sum += children[i].count();
      }
      return isEarly ? sum : total - sum;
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
