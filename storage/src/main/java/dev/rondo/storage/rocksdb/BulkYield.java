package dev.rondo.storage.rocksdb;

/**
 * Gives the processor to waiting threads during long work on one collection. If all cores are busy,
 * Linux otherwise lets an event loop wait for milliseconds, and in a cluster a request passes
 * several.
 */
final class BulkYield {
  /** About a second of work. Shorter work does not yield, because that delays it. */
  private static final int FREE_PAGES = 50_000;

  /** About a tenth of a millisecond. */
  private static final int PAGES_PER_TURN = 8;

  /** An estimate: threads may overwrite each other's updates. */
  private long pages;

  /** One more page is read or written. */
  @SuppressWarnings("ThreadPriorityCheck") // only latency depends on it
  void countPage() {
    if (++pages > FREE_PAGES && pages % PAGES_PER_TURN == 0) {
      Thread.yield();
    }
  }
}
