package dev.rondo.storage.rows;

/**
 * Decides whether an event loop searches the table's part in memory before a thread searches all of
 * it. If most rows are on the disk, the first search is in vain and costs as much as the second.
 *
 * <p>Threads overwrite each other's updates periodically: this is an estimate.
 */
final class MemorySearches {
  /** The estimate follows about so many searches. */
  private static final int MAX_SCORE = 64;

  /** So often a search is tried although it is expected to be in vain. */
  private static final int TRIED_ONE_IN = 16;

  private int score = MAX_SCORE;
  private int passed;

  /** Whether to search the memory first. */
  boolean isWorthwhile() {
    return score > 0 || ++passed % TRIED_ONE_IN == 0;
  }

  /** A search has ended. */
  void ended(boolean hadAnswer) {
    int next = score + (hadAnswer ? 1 : -1);
    if (Math.abs(next) <= MAX_SCORE) {
      score = next;
    }
  }
}
