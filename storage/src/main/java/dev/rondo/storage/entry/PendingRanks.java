package dev.rondo.storage.entry;

import dev.rondo.storage.tree.Edit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/**
 * Keys that wait for the second tree of a sorted set that is being copied. They arrive in random
 * order and leave in sorted batches, so that a page is written once for many of them. Not
 * thread-safe.
 */
final class PendingRanks {
  /** The memory of a key besides its bytes. */
  private static final int KEY_BYTES = 24;

  private final long maxBytes;
  private final List<byte[]> collected = new ArrayList<>();
  private final Deque<byte[]> sorted = new ArrayDeque<>();

  /** Of both. */
  private long bytes;

  PendingRanks(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  void add(byte[] key) {
    collected.add(key);
    bytes += KEY_BYTES + key.length;
  }

  /**
   * Whether {@link #take} must be called before anything else.
   *
   * @param isEnd whether all keys were added
   */
  boolean isDue(boolean isEnd) {
    return bytes > (isEnd ? 0 : maxBytes);
  }

  /** The next keys of the sorted batch; none while a batch is only being collected. */
  List<Edit> take(int most, boolean isEnd) {
    if (sorted.isEmpty() && isDue(isEnd)) {
      collected.sort(Arrays::compareUnsigned);
      sorted.addAll(collected);
      collected.clear();
    }
    List<Edit> edits = new ArrayList<>();
    while (edits.size() < most && !sorted.isEmpty()) {
      bytes -= KEY_BYTES + sorted.element().length;
      edits.add(Edit.of(sorted.remove(), TreeElements.NO_VALUE));
    }
    return edits;
  }
}
