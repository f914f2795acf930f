package dev.rondo.storage.memory;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;

/**
 * The row hashes of tombstones, the oldest first. A row may have been purged or written again
 * since. Thread-safe.
 */
final class TombstoneQueue {
  /** So many are taken at once. */
  private static final int CHUNK_ROWS = 128;

  private static final int[] NONE = {};

  private final Queue<int[]> chunks = new ArrayDeque<>();
  private final int[] open = new int[CHUNK_ROWS];
  private int openCount;

  synchronized void add(int rowHash) {
    open[openCount++] = rowHash;
    if (openCount == CHUNK_ROWS) {
      chunks.add(takeOpen());
    }
  }

  /** Moves all row hashes of another queue to the end of this one. */
  void takeOver(TombstoneQueue other) {
    for (int[] chunk = other.take(); chunk.length > 0; chunk = other.take()) {
      Arrays.stream(chunk).forEach(this::add);
    }
  }

  /** Removes the oldest row hashes; none if the queue is empty. */
  synchronized int[] take() {
    return chunks.isEmpty() ? takeOpen() : chunks.remove();
  }

  private int[] takeOpen() {
    int[] taken = openCount == 0 ? NONE : Arrays.copyOf(open, openCount);
    openCount = 0;
    return taken;
  }

  synchronized long size() {
    return (long) chunks.size() * CHUNK_ROWS + openCount;
  }
}
