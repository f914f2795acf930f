package dev.rondo.storage.bytes;

/**
 * The finalizer of SplitMix64 (Steele, Lea and Flood 2014). Part of formats: it must never change.
 */
public final class SplitMix {
  /** What the generator adds to its state for each number. */
  public static final long GAMMA = 0x9E3779B97F4A7C15L;

  private SplitMix() {}

  /** Each bit of the result depends on each bit given. */
  public static long mix(long value) {
    long mixed = value + GAMMA;
    mixed = (mixed ^ (mixed >>> 30)) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
    return mixed ^ (mixed >>> 31);
  }
}
