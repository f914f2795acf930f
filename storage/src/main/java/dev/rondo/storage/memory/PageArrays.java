package dev.rondo.storage.memory;

import java.lang.ref.SoftReference;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The arrays of the pages of {@link Cells}, by number. Those of lent memory are held softly, so
 * that the collector takes them when the heap is full. One reference serves a <i>group</i> of
 * pages: a look-up mostly waits for memory, and few references stay in the processor's cache.
 *
 * <p>Changed by one thread at a time. The latch of a cell's owner publishes its page to others.
 */
final class PageArrays {
  /** A thread that uses a page during a collection may keep its whole group alive. */
  private static final int GROUP_PAGES = 32;

  private final boolean isLent;

  /** Each is an array of pages, or its soft reference. */
  private volatile @Nullable Object[] groups = new Object[1];

  PageArrays(boolean isLent) {
    this.isLent = isLent;
  }

  /** Null if there is no such page, or the collector has taken it. */
  byte @Nullable [] get(int number) {
    byte[][] group = group(number / GROUP_PAGES);
    return group == null ? null : group[number % GROUP_PAGES];
  }

  private byte @Nullable [][] group(int index) {
    @Nullable Object[] all = groups;
    Object held = index < all.length ? all[index] : null;
    return (byte[][]) (isLent && held != null ? ((SoftReference<?>) held).get() : held);
  }

  @SuppressWarnings("NullAway") // a group has null for each missing page
  void set(int number, byte @Nullable [] bytes) {
    int index = number / GROUP_PAGES;
    byte[][] group = group(index);
    if (group == null) {
      group = new byte[GROUP_PAGES][];
      if (index >= groups.length) {
        groups = Arrays.copyOf(groups, 2 * index);
      }
      groups[index] = isLent ? new SoftReference<>(group) : group;
    }
    group[number % GROUP_PAGES] = bytes;
  }
}
