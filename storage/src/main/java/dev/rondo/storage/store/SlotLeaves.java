package dev.rondo.storage.store;

import dev.rondo.storage.bytes.SplitMix;
import dev.rondo.storage.key.Key;
import java.util.Arrays;

/**
 * The hashes of a node's rows in one slot: a Merkle tree with two levels. A leaf is the sum of the
 * {@link VersionHash}es of its rows, so a changed row subtracts one number and adds another. The
 * upper bits of a key's hash determine its leaf, so a leaf is a range of row keys.
 */
public final class SlotLeaves {
  /** How many leaves a slot has. */
  public static final int COUNT = 64;

  /** A slot without rows. */
  public static final SlotLeaves EMPTY = new SlotLeaves(new long[COUNT], 0);

  private static final int LEAF_SHIFT = 26;

  private final long[] sums;
  private final int tombstones;
  private final long root;

  /**
   * @param sums one for each leaf; the caller must not use it any more
   * @param tombstones the number of tombstones
   */
  public SlotLeaves(long[] sums, int tombstones) {
    if (sums.length != COUNT) {
      throw new IllegalArgumentException("a slot has " + COUNT + " leaves, not " + sums.length);
    }
    this.sums = sums;
    this.tombstones = tombstones;
    this.root = rootOf(sums);
  }

  /** The leaf of a key. */
  public static int leafOf(Key key) {
    return key.hash() >>> LEAF_SHIFT;
  }

  /** The cursor of the first row of a leaf; see {@link ScanChunk#cursorAt}. */
  public static long cursorOf(int slot, int leaf) {
    return ScanChunk.cursorAt(slot, leaf << LEAF_SHIFT);
  }

  /** The sum of a leaf; 0 when it is empty. */
  public long leaf(int leaf) {
    return sums[leaf];
  }

  /** How many tombstones the slot has. */
  public int tombstones() {
    return tombstones;
  }

  /** One hash for the whole slot; 0 when it is empty. */
  public long root() {
    return root;
  }

  private static long rootOf(long[] sums) {
    long any = 0;
    for (long sum : sums) {
      any |= sum;
    }
    if (any == 0) {
      return 0;
    }
    long root = 0;
    for (long sum : sums) {
      root = SplitMix.mix(root ^ sum);
    }
    return root;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof SlotLeaves leaves
        && leaves.tombstones == tombstones
        && Arrays.equals(leaves.sums, sums);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(sums);
  }

  @Override
  public String toString() {
    return Long.toHexString(root()) + " with " + tombstones + " tombstones";
  }
}
