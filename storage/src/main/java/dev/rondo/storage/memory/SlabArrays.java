package dev.rondo.storage.memory;

import java.lang.ref.SoftReference;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The arrays of the slabs of {@link Cells}, by number. Those of lent memory are held softly, so
 * that the collector takes them when the heap is full. One reference serves a <i>group</i> of
 * slabs: the cost of a look-up is mostly cache misses, and a few references stay in the CPU cache.
 *
 * <p>Changed by one thread at a time. The latch of a cell's owner publishes its slab to others.
 */
final class SlabArrays {
  /**
   * The slabs in a group. A thread that uses one during a collection may keep all of them alive.
   */
  private static final int GROUP_SLABS = 32;

  private final boolean isLent;

  /** The slabs that are not lent. */
  private volatile byte[][] kept = new byte[GROUP_SLABS][];

  /** Each is the soft reference of an array of lent slabs. */
  private volatile @Nullable SoftReference<?>[] groups = new SoftReference<?>[1];

  SlabArrays(boolean isLent) {
    this.isLent = isLent;
  }

  /** Returns a slab's array; null if there is no such slab, or the collector has taken it. */
  byte @Nullable [] get(int number) {
    if (!isLent) {
      byte[][] all = kept;
      return number < all.length ? all[number] : null;
    }
    byte[][] group = group(number / GROUP_SLABS);
    return group == null ? null : group[number % GROUP_SLABS];
  }

  private byte @Nullable [][] group(int index) {
    @Nullable SoftReference<?>[] all = groups;
    SoftReference<?> held = index < all.length ? all[index] : null;
    return held == null ? null : (byte[][]) held.get();
  }

  @SuppressWarnings("NullAway") // there is null for each missing slab
  void set(int number, byte @Nullable [] bytes) {
    if (!isLent) {
      kept = number < kept.length ? kept : Arrays.copyOf(kept, 2 * number);
      kept[number] = bytes;
      return;
    }
    int index = number / GROUP_SLABS;
    byte[][] group = group(index);
    if (group == null) {
      group = new byte[GROUP_SLABS][];
      if (index >= groups.length) {
        groups = Arrays.copyOf(groups, 2 * index);
      }
      groups[index] = new SoftReference<>(group);
    }
    group[number % GROUP_SLABS] = bytes;
  }
}
