package dev.rondo.server.edge.net;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/** When the undecoded bytes of a client have arrived. Used only on the connection's event loop. */
final class Arrivals {
  /** Stands for no time. */
  private static final long UNKNOWN = Long.MIN_VALUE;

  /**
   * Beyond this number of pieces the last one grows, so its bytes count as younger than they are.
   */
  private static final int MAX_PIECES = 256;

  private record Piece(long end, long nanos) {}

  /** The waiting times of the requests on the connection's present event loop. */
  private final Supplier<RequestWaits> waits;

  private final Deque<Piece> pieces = new ArrayDeque<>(0);
  private long receivedBytes;
  private long excusedNanos = UNKNOWN;
  private long cancelledBytes;

  Arrivals(Supplier<RequestWaits> waits) {
    this.waits = waits;
  }

  /** Records that bytes have arrived. */
  void add(int bytes) {
    receivedBytes += bytes;
    long nanos = arrivalNanos();
    if (pieces.size() == MAX_PIECES) {
      pieces.removeLast();
    }
    pieces.add(new Piece(receivedBytes, nanos));
  }

  /**
   * The arrival time of new bytes: that of the poll, or the current time if the socket was already
   * read in this iteration, because those later bytes have not waited.
   */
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
    return pieces.isEmpty() ? waits.get().nowNanos() : pieces.element().nanos();
  }

  /** How many bytes the client has sent up to the end of the request that was just decoded. */
  long positionOfRequest(long undecodedBytes) {
    return receivedBytes - undecodedBytes;
  }

  /** Cancels the requests that have arrived whole. */
  void cancel() {
    cancelledBytes = receivedBytes;
  }

  boolean isCancelled(long position) {
    return position <= cancelledBytes;
  }

  /**
   * Restarts the wait of the received requests, which were delayed by something other than load.
   */
  void excuse() {
    if (!pieces.isEmpty()) {
      excusedNanos = waits.get().nowNanos();
    }
  }

  /** When a request began to wait for this node, and not for its client or a pause. */
  long waitsSince(long arrivalNanos) {
    return excusedNanos != UNKNOWN && excusedNanos - arrivalNanos > 0 ? excusedNanos : arrivalNanos;
  }

  boolean isOverdue(long arrivalNanos) {
    return waits.get().isOverdue(waitsSince(arrivalNanos));
  }
}
