package dev.rondo.storage.memory;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.storage.key.Slots;
import dev.rondo.storage.store.ScanChunk;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The hashes of a generation's rows, in the order of the table: by slot, then by the key's hash.
 * Each row is one number in one of some <i>ranges</i> of slots; a range is sorted when it is read.
 * Thread-safe.
 */
final class ChangedHashes {
  static final int RANGES = 1024;

  private static final int SLOTS_IN_RANGE = Slots.COUNT / RANGES;

  /** The number of low bits of the key's hash that are dropped to make room for the row hash. */
  private static final int DROPPED_BITS = 4;

  private static final long[] NONE = {};

  private static final int CHUNK_ROWS = 256;

  /** Rows that have no range yet. */
  private static final class Chunk {
    final long[] positions = new long[CHUNK_ROWS];
    final int[] rowHashes = new int[CHUNK_ROWS];
    int count;
  }

  private static final class Range {
    /** Ascending; replaced and never changed, because readers keep it. */
    long[] sorted = NONE;

    long[] added = NONE;
    int addedCount;
  }

  @GuardedBy("itself")
  private final @Nullable Range[] ranges = new Range[RANGES];

  /**
   * New rows. Readers, not writers, sort them into ranges, because that causes CPU cache misses.
   */
  @GuardedBy("this")
  private List<Chunk> fresh = new ArrayList<>();

  /** The range of a position, see {@link ScanChunk#cursorAt}. */
  static int rangeOf(long position) {
    return ScanChunk.slotOf(position) / SLOTS_IN_RANGE;
  }

  /** A number that ascends with the positions of one range; some neighbours have the same. */
  static long groupAt(long position) {
    return (position & (ScanChunk.cursorAt(SLOTS_IN_RANGE, 0) - 1)) >>> DROPPED_BITS;
  }

  static long groupOf(long entry) {
    return entry >>> RowTable.ROW_HASH_BITS;
  }

  static int rowHashOf(long entry) {
    return (int) entry & Integer.MAX_VALUE;
  }

  synchronized void add(long position, int rowHash) {
    if (fresh.isEmpty() || fresh.getLast().count == CHUNK_ROWS) {
      fresh.add(new Chunk());
    }
    Chunk last = fresh.getLast();
    last.positions[last.count] = position;
    last.rowHashes[last.count++] = rowHash;
  }

  private synchronized List<Chunk> takeFresh() {
    List<Chunk> taken = fresh;
    fresh = new ArrayList<>();
    return taken;
  }

  @GuardedBy("ranges")
  private void distribute(Chunk chunk) {
    for (int i = 0; i < chunk.count; i++) {
      int index = rangeOf(chunk.positions[i]);
      Range range = ranges[index];
      if (range == null) {
        range = new Range();
        ranges[index] = range;
      }
      if (range.addedCount == range.added.length) {
        range.added = Arrays.copyOf(range.added, Math.max(8, 2 * range.addedCount));
      }
      range.added[range.addedCount++] =
          groupAt(chunk.positions[i]) << RowTable.ROW_HASH_BITS | chunk.rowHashes[i];
    }
  }

  /** The entries of a range, ascending; must not be changed. */
  long[] sorted(int index) {
    synchronized (ranges) {
      takeFresh().forEach(this::distribute);
      Range range = ranges[index];
      if (range == null) {
        return NONE;
      }
      long[] added = Arrays.copyOf(range.added, range.addedCount);
      Arrays.sort(added);
      range.sorted = merge(range.sorted, added);
      range.added = NONE;
      range.addedCount = 0;
      return range.sorted;
    }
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
