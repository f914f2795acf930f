package dev.rondo.cluster.replication;

import dev.rondo.storage.Completion;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Transactions of other nodes with deltas that arrived before an earlier write of the same key, as
 * in {@link EarlyDeltas}. They are tried again with each tick until the earlier write has arrived.
 * Thread-safe.
 */
final class EarlyTransactions {
  /** An earlier write that takes longer than this is probably lost. */
  private static final long WAIT_NANOS = 100_000_000;

  private static final int MAX_WAITING = 1_000;

  /** Guarded by itself. */
  private final List<Attempt> waiting = new ArrayList<>();

  /**
   * Merges a transaction as soon as the earlier writes of its keys have been merged.
   *
   * @param merge begins an attempt; its completion receives false if an earlier write is missing
   * @param done receives false if they did not come: whole entries are needed
   */
  void merge(Consumer<Completion<Boolean>> merge, Completion<Boolean> done) {
    merge.accept(new Attempt(merge, done));
  }

  /** Tries what waits again; called every few milliseconds. */
  void tick(long nowNanos) {
    List<Attempt> again;
    synchronized (waiting) {
      if (waiting.isEmpty()) {
        return;
      }
      again = List.copyOf(waiting);
      waiting.clear();
    }
    for (Attempt attempt : again) {
      attempt.sinceNanos = attempt.sinceNanos == 0 ? nowNanos : attempt.sinceNanos;
      attempt.isLast = nowNanos - attempt.sinceNanos >= WAIT_NANOS;
      attempt.merge.accept(attempt);
    }
  }

  private final class Attempt implements Completion<Boolean> {
    final Consumer<Completion<Boolean>> merge;
    final Completion<Boolean> done;

    /** The first tick that found it waiting; 0 before that. */
    volatile long sinceNanos;

    volatile boolean isLast;

    Attempt(Consumer<Completion<Boolean>> merge, Completion<Boolean> done) {
      this.merge = merge;
      this.done = done;
    }

    @Override
    public void success(Boolean merged) {
      if (merged || isLast || !waits()) {
        done.success(merged);
      }
    }

    private boolean waits() {
      synchronized (waiting) {
        return waiting.size() < MAX_WAITING && waiting.add(this);
      }
    }

    @Override
    public void failure(Throwable cause) {
      done.failure(cause);
    }
  }
}
