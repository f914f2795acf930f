package dev.rondo.storage.compression;

import dev.rondo.storage.bytes.SplitMix;
import dev.rondo.storage.key.Key;

/**
 * Stops the attempts to compress kinds of values that do not shrink. A kind is a key's prefix up to
 * its first colon, with the magnitude of the value's size. A few values are still tried, in case
 * that the kind changes. Threads race for the counters, which costs at most a few attempts.
 */
final class AttemptFilter {
  static final int MAX_FAILURES = 16;

  /** After that many failures in a row, one of so many values is tried. */
  static final int PROBE_INTERVAL = 128;

  private static final int KINDS = 1024;
  private static final int MAX_PREFIX_BYTES = 24;

  /** For each kind, its failures in a row, plus the values skipped since the last one. */
  private final int[] misses = new int[KINDS];

  static int kindOf(Key key, int valueBytes) {
    byte[] name = key.bytes();
    int magnitude = Integer.numberOfLeadingZeros(valueBytes);
    long hash = magnitude;
    for (int i = 0; i < Math.min(name.length, MAX_PREFIX_BYTES); i++) {
      if (name[i] == ':') {
        return Math.floorMod(SplitMix.mix(hash), KINDS);
      }
      hash = 31 * hash + name[i];
    }
    return magnitude;
  }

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
