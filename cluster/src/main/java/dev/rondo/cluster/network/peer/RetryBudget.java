package dev.rondo.cluster.network.peer;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits extra requests to a share of the ordinary ones, so that an overloaded cluster does not get
 * more load. A token bucket that ordinary requests fill. Thread-safe.
 */
public final class RetryBudget {
  private static final long TOKEN = 100;

  private final int percent;
  private final long fullTokens;
  private final AtomicLong tokens;

  /**
   * @param percent how many extra requests a hundred ordinary ones allow; 0 for none
   * @param burst how many extra requests may come at once after a quiet time, and at the start
   */
  public RetryBudget(int percent, int burst) {
    this.percent = percent;
    this.fullTokens = percent == 0 ? 0 : burst * TOKEN;
    this.tokens = new AtomicLong(fullTokens);
  }

  /** Counts an ordinary request. */
  public void earn() {
    earn(1);
  }

  /** Counts several ordinary requests. */
  public void earn(int requests) {
    if (tokens.get() < fullTokens) {
      tokens.accumulateAndGet(
          (long) requests * percent, (has, more) -> Math.min(fullTokens, has + more));
    }
  }

  /** Whether one more extra request is allowed; if so, it counts as made. */
  public boolean tryTake() {
    return tryTake(1);
  }

  /**
   * Takes several extra requests at once if at least one is allowed. They may overdraw the budget,
   * because their number may exceed its burst size.
   */
  public boolean tryTake(int requests) {
    long has = tokens.get();
    while (has >= TOKEN) {
      if (tokens.compareAndSet(has, Math.max(-fullTokens, has - requests * TOKEN))) {
        return true;
      }
      has = tokens.get();
    }
    return false;
  }
}
