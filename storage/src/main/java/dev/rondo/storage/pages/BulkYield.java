package dev.rondo.storage.pages;

import java.util.function.LongSupplier;

/**
 * Gives the CPU to waiting threads during long work on one collection. If all cores are busy, Linux
 * otherwise lets an event loop wait for milliseconds, and in a cluster a request passes several.
 */
final class BulkYield {
  /** Some milliseconds of work. Shorter work does not yield, because that delays it. */
  static final int FREE_PAGES = 512;

  /** About a tenth of a millisecond. */
  static final int PAGES_PER_TURN = 8;

  /** A client that waits for the CPU makes no requests, so the yielding lasts a while. */
  static final int PAGES_AFTER_REQUEST = 1024;

  private final LongSupplier requests;
  private final Runnable giveWay;

  // Estimates: threads may overwrite each other's updates.
  private long pages;
  private long requestsSeen;
  private long yieldsUntilPage;

  /**
   * @param requests counts the store's requests; without any, the work runs at full speed
   */
  @SuppressWarnings("ThreadPriorityCheck") // only latency depends on it
  BulkYield(LongSupplier requests) {
    this(requests, Thread::yield);
  }

  BulkYield(LongSupplier requests, Runnable giveWay) {
    this.requests = requests;
    this.giveWay = giveWay;
  }

  /** One more page is read or written. */
  void countPage() {
    if (++pages < FREE_PAGES || pages % PAGES_PER_TURN != 0) {
      return;
    }
    long now = requests.getAsLong();
    if (now != requestsSeen && pages > FREE_PAGES) {
      yieldsUntilPage = pages + PAGES_AFTER_REQUEST;
    }
    requestsSeen = now;
    if (pages < yieldsUntilPage) {
      giveWay.run();
    }
  }
}
