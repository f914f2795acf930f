package dev.rondo.server.edge.net;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/**
 * When the undecoded bytes of a client have arrived, while {@link RequestWaits} are limited. Used
 * only on the connection's event loop.
 */
final class Arrivals {
  /** The time of requests that may wait for any time. */
  static final long UNKNOWN = Long.MIN_VALUE;

  /** With more, the last one grows, so its bytes count as younger than they are. */
  private static final int MAX_PIECES = 256;

  private record Piece(long end, long nanos) {}

  /** Those of the connection's present event loop. */
  private final Supplier<RequestWaits> waits;

  private final Deque<Piece> pieces = new ArrayDeque<>(0);
  private long receivedBytes;
  private long excusedNanos = UNKNOWN;

  Arrivals(Supplier<RequestWaits> waits) {
    this.waits = waits;
  }

  /** Bytes have arrived. */
  void add(int bytes) {
    receivedBytes += bytes;
    if (waits.get().areLimited()) {
      long nanos = arrivalNanos();
      if (pieces.size() == MAX_PIECES) {
        pieces.removeLast();
      }
      pieces.add(new Piece(receivedBytes, nanos));
    }
  }

  /** A socket may be read several times in one iteration, and later bytes have not waited. */
  private long arrivalNanos() {
    long pollNanos = waits.get().arrivalNanos();
    Piece last = pieces.peekLast();
    return last != null && last.nanos() - pollNanos >= 0 ? waits.get().nowNanos() : pollNanos;
  }

  /** When the last byte of the request that was just decoded has arrived. */
  long ofRequest(long undecodedBytes) {
    while (!pieces.isEmpty() && pieces.element().end() < receivedBytes - undecodedBytes) {
      pieces.remove();
    }
    return pieces.isEmpty() ? UNKNOWN : pieces.element().nanos();
  }

  /** The requests have waited for a reason other than the load, and that time does not count. */
  void excuse() {
    if (!pieces.isEmpty()) {
      excusedNanos = waits.get().nowNanos();
    }
  }

  boolean isOverdue(long arrivalNanos) {
    return arrivalNanos != UNKNOWN
        && waits.get().isOverdue(arrivalNanos)
        && (excusedNanos == UNKNOWN || waits.get().isOverdue(excusedNanos));
  }
}
