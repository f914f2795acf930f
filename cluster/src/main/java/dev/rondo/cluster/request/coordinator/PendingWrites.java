package dev.rondo.cluster.request.coordinator;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the open writes that this node coordinates, by the epoch in which they began, so that a
 * change of the ring can wait for those that began before it. Thread-safe.
 */
final class PendingWrites {
  private final Map<Long, AtomicInteger> byEpoch = new ConcurrentHashMap<>();

  /** Caches the counter of the epoch in which the last write began, to save a map lookup. */
  private volatile Count latest = new Count(-1, new AtomicInteger());

  private record Count(long epoch, AtomicInteger open) {}

  /** An open write; must be ended once. */
  static final class PendingWrite {
    private final AtomicInteger count;

    private PendingWrite(AtomicInteger count) {
      this.count = count;
      count.incrementAndGet();
    }

    /** Begins another write in the same epoch. This write must still be open. */
    PendingWrite another() {
      return new PendingWrite(count);
    }

    void end() {
      count.decrementAndGet();
    }
  }

  /**
   * Begins a write, which must read the ring only after this call.
   *
   * @param epoch the epoch of the ring in use
   */
  PendingWrite begin(long epoch) {
    Count count = latest;
    if (count.epoch() != epoch) {
      count = new Count(epoch, byEpoch.computeIfAbsent(epoch, _ -> new AtomicInteger()));
      latest = count;
    }
    return new PendingWrite(count.open());
  }

  /** Whether all writes that began before an epoch have ended. */
  boolean isDoneBefore(long epoch) {
    return byEpoch.entrySet().stream()
        .allMatch(each -> each.getKey() >= epoch || each.getValue().get() == 0);
  }
}
