package dev.rondo.cluster.data.replica;

import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * Tracks how long this node's rows have been unchanged, by its monotonic clock. A reader of several
 * nodes has a snapshot if all its rows are older than the read: {@code cluster/TRANSACTIONS.md},
 * "Snapshot reads". Keys are hashed into shared cells, so an age may be too low, but never too
 * high. Thread-safe.
 */
public final class RowAges {
  /** For a node that keeps no ages. Its clock stands still, so no row is older than a read. */
  public static final RowAges NONE = new RowAges(() -> 0, _ -> 0, 1);

  /**
   * The number of cells. At 10,000 writes per second, 3% of the reads of 50 keys meet a cell
   * younger than 2 ms.
   */
  private static final int CELLS = 1 << 15;

  private static final long OFFSET_ACCURACY_NANOS = 1_000_000;

  private final LongSupplier nanoClock;
  private final LongUnaryOperator machineOffset;

  // The times of changes count from the origin.
  private final long originNanos;
  private final AtomicLongArray changed;
  private final AtomicLong allChanged = new AtomicLong();

  /**
   * @param machineOffset the wall clock minus a time of the monotonic clock, in nanoseconds
   */
  public RowAges(LongSupplier nanoClock, LongUnaryOperator machineOffset) {
    this(nanoClock, machineOffset, CELLS);
  }

  private RowAges(LongSupplier nanoClock, LongUnaryOperator machineOffset, int cells) {
    this.nanoClock = nanoClock;
    this.machineOffset = machineOffset;
    this.originNanos = nanoClock.getAsLong();
    this.changed = new AtomicLongArray(cells);
  }

  /**
   * Resets the age of a row. Must be called before readers can get a new version: when it is
   * stored, and when it is confirmed.
   */
  public void reset(Key key) {
    long now = now();
    if (now > 0) {
      changed.accumulateAndGet(cellOf(key), now, Math::max);
    }
  }

  /** Resets the ages of all rows. */
  void resetAll() {
    allChanged.accumulateAndGet(now(), Math::max);
  }

  /** The age of the youngest of some rows; to be called after they were read. */
  public long youngestNanos(List<Key> keys) {
    long last = allChanged.get();
    for (Key key : keys) {
      last = Math.max(last, changed.get(cellOf(key)));
    }
    return now() - last;
  }

  /**
   * Starts to time a read. The result tests an age that any node reports later, and is true if that
   * row was last changed before the read began. It allows for clocks whose rates differ by a
   * quarter, and for a suspension of this machine, in which its monotonic clock stands still.
   */
  public LongPredicate beginRead() {
    long beganNanos = nanoClock.getAsLong();
    long offsetNanos = machineOffset.applyAsLong(beganNanos);
    return ageNanos -> {
      long nowNanos = nanoClock.getAsLong();
      long shiftNanos = Math.abs(machineOffset.applyAsLong(nowNanos) - offsetNanos);
      long tookNanos =
          nowNanos
              - beganNanos
              + (shiftNanos > OFFSET_ACCURACY_NANOS ? shiftNanos + OFFSET_ACCURACY_NANOS : 0);
      return ageNanos > tookNanos + tookNanos / 4;
    };
  }

  private long now() {
    return nanoClock.getAsLong() - originNanos;
  }

  private int cellOf(Key key) {
    return key.hashCode() & (changed.length() - 1);
  }
}
