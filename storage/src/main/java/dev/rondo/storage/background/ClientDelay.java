package dev.rondo.storage.background;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Measures with empty tasks how long a client's request would wait for its event loop. For one
 * thread at a time.
 */
final class ClientDelay {
  /** A request passes up to five event loops, and has 10 ms. */
  static final long LATE_NANOS = 2_000_000;

  private final List<Probe> probes;
  private final LongSupplier requests;
  private final LongSupplier nanoClock;
  private long requestsSeen;

  /**
   * @param requests counts the requests of clients
   */
  ClientDelay(List<? extends Executor> eventLoops, LongSupplier requests, LongSupplier nanoClock) {
    this.probes = eventLoops.stream().map(Probe::new).toList();
    this.requests = requests;
    this.nanoClock = nanoClock;
  }

  /** The number of requests since the last call. */
  long takeRequests() {
    long before = requestsSeen;
    requestsSeen = requests.getAsLong();
    return requestsSeen - before;
  }

  /** Sends the next probes, and returns whether one of the previous ones was late. */
  boolean probe(long nowNanos) {
    boolean isLate = false;
    for (Probe probe : probes) {
      isLate |= probe.next(nowNanos) > LATE_NANOS;
    }
    return isLate;
  }

  /** Whether a probe that was sent before a time has not run yet. */
  boolean isWaitingSince(long nanos) {
    return probes.stream()
        .anyMatch(probe -> probe.waitedNanos == Probe.IN_FLIGHT && probe.sentNanos - nanos < 0);
  }

  /** An event loop has at most one probe at a time. */
  private final class Probe {
    private static final long IN_FLIGHT = -1;

    private final Executor loop;
    private long sentNanos;
    private volatile long waitedNanos;

    Probe(Executor loop) {
      this.loop = loop;
    }

    /** Returns how long the previous probe has waited. */
    long next(long nowNanos) {
      long waited = waitedNanos;
      if (waited == IN_FLIGHT) {
        return nowNanos - sentNanos;
      }
      sentNanos = nowNanos;
      waitedNanos = IN_FLIGHT;
      loop.execute(() -> waitedNanos = nanoClock.getAsLong() - nowNanos);
      return waited;
    }
  }
}
