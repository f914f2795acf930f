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

  private final List<QueueProbe> probes;
  private final LongSupplier requests;
  private long requestsSeen;

  /**
   * @param requests counts the requests of clients
   */
  ClientDelay(List<? extends Executor> eventLoops, LongSupplier requests, LongSupplier nanoClock) {
    this.probes = eventLoops.stream().map(loop -> new QueueProbe(loop, nanoClock)).toList();
    this.requests = requests;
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
    for (QueueProbe probe : probes) {
      isLate |= probe.next(nowNanos) > LATE_NANOS;
    }
    return isLate;
  }

  /** Whether a probe that was sent before a time has not run yet. */
  boolean isWaitingSince(long nanos) {
    return probes.stream().anyMatch(probe -> probe.isWaitingSince(nanos));
  }
}
