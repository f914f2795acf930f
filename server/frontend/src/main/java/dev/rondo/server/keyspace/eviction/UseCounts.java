package dev.rondo.server.keyspace.eviction;

import dev.rondo.storage.key.Key;
import java.time.InstantSource;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * Counts how often keys are used, with Redis's logarithmic counters ("Using Redis as an LRU cache",
 * "The new LFU mode") in a table of fixed size.
 *
 * <p>A key has three cells, which it may share with other keys. Sharing only raises a cell, so the
 * lowest of the three is the key's count (a count-min sketch). Thread-safe: an update that is lost
 * to another thread changes an estimate by one.
 */
final class UseCounts {
  /** The first count of a key, so that a new key is not evicted at once. */
  static final int INITIAL = 5;

  static final int MAX = 255;

  private static final int CELL_BITS = 20;
  private static final int CELLS_OF_KEY = 3;
  private static final long MINUTE_MILLIS = 60_000;
  private static final int MINUTES = 0xFFFF;

  /** Is set in a cell that was used; below it 16 bits of minutes, and 8 bits of count. */
  private static final int USED = 1 << 24;

  private final int[] cells = new int[1 << CELL_BITS];
  private final InstantSource clock;
  private final DoubleSupplier random;
  private final LongSupplier logFactor;
  private final LongSupplier decayMinutes;

  /**
   * @param random gives numbers from 0 to 1; called on any thread
   * @param logFactor the setting {@code lfu-log-factor}
   * @param decayMinutes the setting {@code lfu-decay-time}
   */
  UseCounts(
      InstantSource clock,
      DoubleSupplier random,
      LongSupplier logFactor,
      LongSupplier decayMinutes) {
    this.clock = clock;
    this.random = random;
    this.logFactor = logFactor;
    this.decayMinutes = decayMinutes;
  }

  /** Counts a use of a key. */
  void used(Key key) {
    int minute = minute();
    int before = count(key, minute);
    int after = before < 0 ? INITIAL : incremented(before);
    for (int i = 0; i < CELLS_OF_KEY; i++) {
      int at = cellOf(key, i);
      int kept = Math.max(after, decayed(cells[at], minute));
      cells[at] = USED | minute << 8 | kept;
    }
  }

  /** Sets the count of a key, and of keys that share its cells. */
  void set(Key key, int count) {
    for (int i = 0; i < CELLS_OF_KEY; i++) {
      cells[cellOf(key, i)] = USED | minute() << 8 | count;
    }
  }

  /** How often a key is used, 0 to 255; a key that was not used since start counts as 0. */
  int of(Key key) {
    return Math.max(0, count(key, minute()));
  }

  private int count(Key key, int minute) {
    int lowest = MAX;
    for (int i = 0; i < CELLS_OF_KEY; i++) {
      lowest = Math.min(lowest, decayed(cells[cellOf(key, i)], minute));
    }
    return lowest;
  }

  /** The count of a cell after the time that has passed since its last use; -1 without a use. */
  private int decayed(int cell, int minute) {
    if (cell == 0) {
      return -1;
    }
    long period = decayMinutes.getAsLong();
    int idleMinutes = (minute - (cell >> 8)) & MINUTES;
    long lost = period == 0 ? 0 : idleMinutes / period;
    return (int) Math.max(0, (cell & MAX) - lost);
  }

  /** The higher a count is, the less likely it grows. */
  private int incremented(int count) {
    double above = Math.max(0, count - INITIAL);
    boolean grows = random.getAsDouble() < 1 / (above * logFactor.getAsLong() + 1);
    return count < MAX && grows ? count + 1 : count;
  }

  private int minute() {
    return (int) (clock.millis() / MINUTE_MILLIS) & MINUTES;
  }

  private static int cellOf(Key key, int number) {
    long mixed = key.hashCode() * 0x9E37_79B9_7F4A_7C15L;
    return (int) (mixed >>> (number * CELL_BITS)) & ((1 << CELL_BITS) - 1);
  }
}
