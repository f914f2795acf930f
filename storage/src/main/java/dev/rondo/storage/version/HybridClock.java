package dev.rondo.storage.version;

import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Hybrid logical time (Kulkarni et al., "Logical Physical Clocks"): 48 bits of milliseconds since
 * 1970 and 16 bits that count events within a millisecond, in one number that always grows.
 *
 * <p>Thread-safe.
 */
public final class HybridClock {
  static final int LOGICAL_BITS = 16;

  private volatile InstantSource physical;
  private final AtomicLong last = new AtomicLong();

  public HybridClock(InstantSource physical) {
    this.physical = physical;
  }

  /** Takes the milliseconds of all later times from another source. No time goes back. */
  public void follow(InstantSource source) {
    physical = source;
  }

  /** Forgets all earlier times. Only for a node that has shown none of them to another. */
  public void reset() {
    last.set(0);
  }

  /**
   * The present hybrid time. Measure the age of a hybrid time against this, because it may be ahead
   * of the wall clock.
   */
  public HybridInstant now() {
    return new HybridInstant(Math.max(physical.millis(), last.get() >>> LOGICAL_BITS));
  }

  /** The first hybrid time of a millisecond since 1970. */
  public static long ofMillis(long millis) {
    return millis << LOGICAL_BITS;
  }

  /** A time later than all previous ones, and than every observed time. */
  public long next() {
    return nextAfter(0);
  }

  /** A time that is also later than a given one. */
  public long nextAfter(long seen) {
    long wall = ofMillis(physical.millis());
    long previous;
    long reading;
    do {
      previous = last.get();
      reading = Math.max(wall, Math.max(previous, seen) + 1);
    } while (!last.compareAndSet(previous, reading));
    return reading;
  }

  /** All later times will be later than this one, which came from another node or from the disk. */
  public void observe(long hybridTime) {
    if (hybridTime > last.get()) {
      last.accumulateAndGet(hybridTime, Math::max);
    }
  }

  /** A reading that is later by {@code millis}. */
  public static long plusMillis(long hybridTime, long millis) {
    return hybridTime + (millis << LOGICAL_BITS);
  }
}
