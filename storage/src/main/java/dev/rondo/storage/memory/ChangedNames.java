package dev.rondo.storage.memory;

import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanPage;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The names of a generation's rows, in the order of the table: by slot, then by the key's hash.
 * Each row is one number in one of some <i>ranges</i> of slots; a range is sorted when it is read.
 * Thread-safe.
 */
final class ChangedNames {
  static final int RANGES = 1024;

  private static final int SLOTS_IN_RANGE = Slots.COUNT / RANGES;

  /** The lowest bits of the key's hash do not fit beside the name. */
  private static final int DROPPED_BITS = 4;

  private static final long[] NONE = {};

  private static final int MAX_NEW = 256;

  private static final class Range {
    /** Ascending; replaced under this range's lock and never changed, because readers keep it. */
    long[] sorted = NONE;

    long[] added = NONE;
    int addedCount;
  }

  private final @Nullable Range[] ranges = new Range[RANGES];

  // Rows that have no range yet. Distributing many at once waits less for memory.
  private final long[] newPositions = new long[MAX_NEW];
  private final int[] newNames = new int[MAX_NEW];
  private int newCount;

  /** The range of a position, see {@link ScanPage#cursorAt}. */
  static int rangeOf(long position) {
    return ScanPage.slotOf(position) / SLOTS_IN_RANGE;
  }

  /** A number that ascends with the positions of one range; some neighbours have the same. */
  static long groupAt(long position) {
    return (position & (ScanPage.cursorAt(SLOTS_IN_RANGE, 0) - 1)) >>> DROPPED_BITS;
  }

  static long groupOf(long entry) {
    return entry >>> RowTable.NAME_BITS;
  }

  static int nameOf(long entry) {
    return (int) entry & Integer.MAX_VALUE;
  }

  synchronized void add(long position, int name) {
    newPositions[newCount] = position;
    newNames[newCount++] = name;
    if (newCount == MAX_NEW) {
      distribute();
    }
  }

  private void distribute() {
    for (int i = 0; i < newCount; i++) {
      int index = rangeOf(newPositions[i]);
      Range range = ranges[index];
      if (range == null) {
        range = new Range();
        ranges[index] = range;
      }
      if (range.addedCount == range.added.length) {
        range.added = Arrays.copyOf(range.added, Math.max(8, 2 * range.addedCount));
      }
      range.added[range.addedCount++] =
          groupAt(newPositions[i]) << RowTable.NAME_BITS | newNames[i];
    }
    newCount = 0;
  }

  /** The entries of a range, ascending; must not be changed. */
  long[] sorted(int index) {
    Range range;
    synchronized (this) {
      distribute();
      range = ranges[index];
    }
    if (range == null) {
      return NONE;
    }
    synchronized (range) {
      long[] added = takeAdded(range);
      Arrays.sort(added);
      range.sorted = merge(range.sorted, added);
      return range.sorted;
    }
  }

  private synchronized long[] takeAdded(Range range) {
    long[] added = Arrays.copyOf(range.added, range.addedCount);
    range.added = NONE;
    range.addedCount = 0;
    return added;
  }

  /** The entries of two ascending arrays; may be one of them. */
  static long[] merge(long[] one, long[] other) {
    if (one.length == 0 || other.length == 0) {
      return one.length == 0 ? other : one;
    }
    long[] both = new long[one.length + other.length];
    for (int i = 0, j = 0, k = 0; k < both.length; k++) {
      both[k] = j == other.length || (i < one.length && one[i] <= other[j]) ? one[i++] : other[j++];
    }
    return both;
  }
}
