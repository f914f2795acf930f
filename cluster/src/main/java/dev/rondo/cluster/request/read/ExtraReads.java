package dev.rondo.cluster.request.read;

import dev.rondo.cluster.network.peer.RetryBudget;
import dev.rondo.cluster.request.quorum.RequestSettings;

/**
 * The budgets for reads that ask more replicas than they need.
 *
 * @param hedges the budget for requests that are sent because a reply is slow
 * @param retries the budget for requests that are sent because a replica failed
 */
record ExtraReads(RetryBudget hedges, RetryBudget retries) {
  private static final int HEDGE_BURST = 50;
  private static final int RETRY_BURST = 1000;

  static ExtraReads of(RequestSettings settings) {
    return new ExtraReads(
        new RetryBudget(settings.hedgePercent(), HEDGE_BURST),
        new RetryBudget(settings.retryPercent(), RETRY_BURST));
  }

  /** Counts an ordinary read. */
  void earn() {
    hedges.earn();
    retries.earn();
  }
}
