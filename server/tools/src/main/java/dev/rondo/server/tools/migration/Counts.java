package dev.rondo.server.tools.migration;

import dev.rondo.server.redis.bulk.RetryPolicy;
import dev.rondo.server.tools.migration.Progress.Phase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** The progress counters of a migration. One thread writes them; any thread may read them. */
final class Counts {
  private final AtomicLong done = new AtomicLong();
  private final AtomicLong total = new AtomicLong();
  private final AtomicLong copied = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();
  private volatile Phase phase;
  private final List<RetryPolicy> retries = new CopyOnWriteArrayList<>();

  Counts(Phase phase) {
    this.phase = phase;
  }

  /** Begins a phase with the given amount of work. */
  void begin(Phase next, long size) {
    phase = next;
    done.set(0);
    total.set(size);
  }

  Phase phase() {
    return phase;
  }

  /** Records progress in the current phase. */
  void done(long more) {
    done.addAndGet(more);
  }

  /** Keys were written to the target. */
  void copied(long keys) {
    copied.addAndGet(keys);
  }

  long copied() {
    return copied.get();
  }

  /** Bytes were read from the source. */
  void read(long more) {
    bytes.addAndGet(more);
  }

  /** Includes the failures that a policy retries in the progress. */
  RetryPolicy watch(RetryPolicy policy) {
    retries.add(policy);
    return policy;
  }

  /**
   * All statistics.
   *
   * @param waiting changed keys that are not copied yet
   */
  Progress progress(long waiting) {
    String stallReason =
        retries.stream()
            .map(RetryPolicy::stallReason)
            .filter(why -> !why.isEmpty())
            .findFirst()
            .orElse("");
    return new Progress(
        phase, done.get(), total.get(), copied.get(), bytes.get(), waiting, stallReason);
  }
}
