package dev.rondo.storage.rows;

/**
 * Decides whether an event loop searches the in-memory part of the table before a read thread
 * searches the whole table. If most rows are on the disk, the first search finds nothing, and costs
 * as much as the second.
 *
 * <p>Threads may overwrite each other's updates, which is acceptable for an estimate.
 */
final class MemorySearches {
  /** Bounds the score, so that the estimate reflects about this number of recent searches. */
  private static final int MAX_SCORE = 64;

  /**
   * While searches are expected to fail, one in this many is still tried, to update the estimate.
   */
  private static final int TRIED_ONE_IN = 16;

  private int score = MAX_SCORE;
  private int passed;

  /** Whether to search the memory first. */
  boolean isWorthwhile() {
    return score > 0 || ++passed % TRIED_ONE_IN == 0;
  }

  /** Records whether a search of the memory had an answer. */
  void ended(boolean hadAnswer) {
    int next = score + (hadAnswer ? 1 : -1);
    if (Math.abs(next) <= MAX_SCORE) {
      score = next;
    }
  }
}
