package dev.rondo.cluster.request.transaction;

import java.util.concurrent.atomic.LongAdder;

/** Counters of the multi-key transactions on this node since its start. Thread-safe. */
public final class TransactionCounts {
  final LongAdder commits = new LongAdder();
  final LongAdder conflicts = new LongAdder();
  final LongAdder retries = new LongAdder();
  final LongAdder resolved = new LongAdder();

  /** The transactions that were committed with write intents. */
  public long commits() {
    return commits.sum();
  }

  /** The attempts that another transaction or write has ended. */
  public long conflicts() {
    return conflicts.sum();
  }

  /** The attempts after the first, because of conflicts or failures. */
  public long retries() {
    return retries.sum();
  }

  /** The intents that were ended without their executor. */
  public long resolved() {
    return resolved.sum();
  }
}
