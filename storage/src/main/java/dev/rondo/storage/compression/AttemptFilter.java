package dev.rondo.storage.compression;

/**
 * Stops the attempts to compress {@linkplain ValueKind kinds of values} that do not shrink. A few
 * values are still tried, in case that the kind changes. Threads race for the counters, which costs
 * at most a few attempts.
 */
final class AttemptFilter {
  static final int MAX_FAILURES = 16;

  /** After {@link #MAX_FAILURES} in a row, values are tried only at this interval. */
  static final int PROBE_INTERVAL = 128;

  /** For each kind, its failures in a row, plus the values skipped since the last one. */
  private final int[] misses = new int[ValueKind.COUNT];

  /** Whether to compress the next value of a kind. */
  boolean admits(int kind) {
    return misses[kind] < MAX_FAILURES || ++misses[kind] >= MAX_FAILURES + PROBE_INTERVAL;
  }

  void tried(int kind, boolean hasShrunk) {
    int next = hasShrunk ? 0 : Math.min(MAX_FAILURES, misses[kind] + 1);
    if (misses[kind] != next) { // so that threads share the CPU cache's line
      misses[kind] = next;
    }
  }
}
