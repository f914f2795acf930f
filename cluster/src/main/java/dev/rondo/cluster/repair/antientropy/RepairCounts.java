package dev.rondo.cluster.repair.antientropy;

import java.util.concurrent.atomic.LongAdder;

/** Counts what a comparison finds and repairs. Thread-safe. */
final class RepairCounts {
  private final LongAdder differences = new LongAdder();
  private final LongAdder recent = new LongAdder();
  private final LongAdder repaired = new LongAdder();
  private final LongAdder failures = new LongAdder();

  /**
   * @param isRecent whether the key differs only after the promised event
   */
  void different(boolean isRecent) {
    differences.increment();
    recent.add(isRecent ? 1 : 0);
  }

  void repaired() {
    repaired.increment();
  }

  void failed() {
    failures.increment();
  }

  /** Keys of which a replica had another version, without writes in flight. */
  long differences() {
    return differences.sum();
  }

  /** How many of them are equal now. */
  long repairedKeys() {
    return repaired.sum();
  }

  /** Requests without a reply, and keys that could not be repaired. */
  long failures() {
    return failures.sum();
  }

  /** Whether everything was compared, and nothing differed up to the promised event. */
  boolean allowsSettling() {
    return differences() == recent.sum() && failures() == 0;
  }

  void add(RepairCounts other) {
    differences.add(other.differences());
    recent.add(other.recent.sum());
    repaired.add(other.repairedKeys());
    failures.add(other.failures());
  }
}
