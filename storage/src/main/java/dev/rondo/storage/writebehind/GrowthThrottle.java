package dev.rondo.storage.writebehind;

import dev.rondo.storage.change.BatchOperation;
import dev.rondo.storage.change.RowChange;
import dev.rondo.storage.key.Key;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Slows down the writers of a collection that grows faster than the table is written. Otherwise
 * they fill the memory for changed rows, and {@link Backpressure} stops all clients for seconds.
 *
 * <p>A generation that has taken long so far is expected to take twice as long again. A collection
 * may grow at the rate at which the free memory lasts until then. So a quick disk causes no pauses,
 * and neither do small changes. Thread-safe.
 *
 * <p>A write pauses for up to 300 ms, and replicas delay their replies in the same way.
 * Transactions and scripts do not pause.
 */
public final class GrowthThrottle {
  /** A write may pause on its coordinator and on a replica, and must not time out. */
  static final long MAX_PAUSE_MILLIS = 300;

  private static final int EXPECTED_TIME_FACTOR = 2;

  private final InstantSource clock;
  private final LongSupplier roomBytes;
  private volatile @Nullable Period period;

  /**
   * The time in which one generation is written.
   *
   * @param pauseEnds by physical key, in milliseconds since the beginning
   */
  private record Period(long beginMillis, Map<Key, Double> pauseEnds) {}

  /**
   * @param roomBytes how much may be changed before all writers have to wait
   */
  public GrowthThrottle(InstantSource clock, LongSupplier roomBytes) {
    this.clock = clock;
    this.roomBytes = roomBytes;
  }

  /** A generation is being written from now on. */
  void begin() {
    period = new Period(clock.millis(), new ConcurrentHashMap<>());
  }

  /** The generation was written, or that has failed. */
  void end() {
    period = null;
  }

  /** Whether any key may have a pause. */
  public boolean isActive() {
    Period present = period;
    return present != null && !present.pauseEnds().isEmpty();
  }

  /** Takes note of the large collections that some committed operations have made larger. */
  public void grown(List<BatchOperation> committed) {
    for (int i = 0; period != null && i < committed.size(); i++) {
      if (committed.get(i) instanceof RowChange change) {
        grown(change.key(), change.treeGrowthBytes());
      }
    }
  }

  /** Notes that a large collection takes {@code bytes} more memory than before. */
  void grown(Key physical, long bytes) {
    Period present = period;
    if (present == null || bytes <= 0) {
      return;
    }
    double elapsed = clock.millis() - present.beginMillis();
    double pause = EXPECTED_TIME_FACTOR * elapsed * bytes / Math.max(1, roomBytes.getAsLong());
    present
        .pauseEnds()
        .compute(
            physical,
            (_, end) -> {
              double begin = end == null ? elapsed : Math.max(end, elapsed);
              return Math.min(begin + pause, elapsed + MAX_PAUSE_MILLIS);
            });
  }

  /** How long the next write of a key should wait. */
  public long pauseMillis(Key physical) {
    Period present = period;
    if (present == null) {
      return 0;
    }
    long elapsed = clock.millis() - present.beginMillis();
    Double end = present.pauseEnds().get(physical);
    return end == null ? 0 : Math.clamp(end.longValue() - elapsed, 0, MAX_PAUSE_MILLIS);
  }
}
