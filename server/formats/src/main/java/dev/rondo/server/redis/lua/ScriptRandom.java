package dev.rondo.server.redis.lua;

import java.util.SplittableRandom;

/**
 * The numbers of {@code math.random} in one interpreter. A script that seeds it gets Redis's
 * sequence, that of C's {@code lrand48}. All other scripts share a sequence that no other
 * interpreter has.
 */
final class ScriptRandom {
  private static final long MULTIPLIER = 0x5DEECE66DL;
  private static final long INCREMENT = 0xB;
  private static final long MASK = (1L << 48) - 1;

  private static final int SEED_SHIFT = 16;
  private static final long SEED_END = 0x330E;
  private static final int DROPPED_BITS = 17;

  private final SplittableRandom unseeded;
  private boolean isSeeded;
  private long state;

  ScriptRandom(long seed) {
    unseeded = new SplittableRandom(seed);
  }

  /** A script begins. With the seed of an earlier one, it would repeat the numbers of others. */
  void forgetSeed() {
    isSeeded = false;
  }

  void seed(long seed) {
    isSeeded = true;
    state = ((seed & 0xFFFF_FFFFL) << SEED_SHIFT) + SEED_END;
  }

  /** The next number, from 0 to 1. */
  double next() {
    if (!isSeeded) {
      return unseeded.nextDouble();
    }
    state = (state * MULTIPLIER + INCREMENT) & MASK;
    long number = state >>> DROPPED_BITS;
    return (double) (number % Integer.MAX_VALUE) / Integer.MAX_VALUE;
  }
}
