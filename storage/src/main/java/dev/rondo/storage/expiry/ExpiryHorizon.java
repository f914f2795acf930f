package dev.rondo.storage.expiry;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The time up to which the sweeper has scanned the table's expiry index. Writers report each row
 * that they add before that time, so that the sweeper does not miss it.
 */
public final class ExpiryHorizon {
  private static final long NONE = Long.MAX_VALUE;

  private final AtomicLong earliestBehind = new AtomicLong(NONE);
  private volatile long scannedUntilMillis = Long.MIN_VALUE;

  /** Reports a row that was added to the index, once it is readable there. */
  public void added(long indexMillis) {
    if (indexMillis < scannedUntilMillis) {
      earliestBehind.accumulateAndGet(indexMillis, Math::min);
    }
  }

  /** Whether a row was added to the already scanned range since the last scan. */
  boolean isAnyBehind() {
    return earliestBehind.get() != NONE;
  }

  /**
   * Starts a scan up to a time. Each row is either found by that scan or reported after this call.
   *
   * @return the earliest time added to the scanned range since the last call; a later time if there
   *     is none
   */
  long scanUntil(long millis) {
    scannedUntilMillis = millis;
    return earliestBehind.getAndSet(NONE);
  }
}
