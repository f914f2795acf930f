package dev.rondo.cluster.antientropy;

import java.util.concurrent.atomic.LongAdder;

/** Counts what a comparison finds and repairs. Thread-safe. */
final class RepairCounts {
  private final LongAdder differences = new LongAdder();
  private final LongAdder repaired = new LongAdder();
  private final LongAdder failures = new LongAdder();

  void different() {
    differences.increment();
  }

  void repaired() {
    repaired.increment();
  }

  void failed() {
    failures.increment();
  }

  /** Keys of which a replica had another version, without writes under way. */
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

  /** Whether everything was compared and nothing differed. */
  boolean isClean() {
    return differences() == 0 && failures() == 0;
  }

  void add(RepairCounts other) {
    differences.add(other.differences());
    repaired.add(other.repairedKeys());
    failures.add(other.failures());
  }
}
