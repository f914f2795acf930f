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

  private final long maxBatchBytes;
  private final List<byte[]> collected = new ArrayList<>();
  private final Deque<byte[]> sorted = new ArrayDeque<>();
  private long collectedBytes;

  PendingRanks(long maxBatchBytes) {
    this.maxBatchBytes = maxBatchBytes;
  }

  void add(byte[] key) {
    collected.add(key);
    collectedBytes += KEY_BYTES + key.length;
  }

  /**
   * Whether {@link #take} must be called before anything else.
   *
   * @param isEnd whether all keys were added
   */
  boolean isDue(boolean isEnd) {
    return isEnd ? !collected.isEmpty() || !sorted.isEmpty() : collectedBytes > maxBatchBytes;
  }

  /** The next keys of the sorted batch; none while a batch is only being collected. */
  List<Edit> take(int most, boolean isEnd) {
    if (sorted.isEmpty() && isDue(isEnd)) {
      collected.sort(Arrays::compareUnsigned);
      sorted.addAll(collected);
      collected.clear();
      collectedBytes = 0;
    }
    List<Edit> edits = new ArrayList<>();
    while (edits.size() < most && !sorted.isEmpty()) {
      edits.add(Edit.of(sorted.remove(), TreeElements.NO_VALUE));
    }
    return edits;
  }
}
