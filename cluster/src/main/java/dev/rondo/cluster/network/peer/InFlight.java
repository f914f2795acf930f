package dev.rondo.cluster.network.peer;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Counts open requests and their bytes, and limits both. Thread-safe. */
final class InFlight {
  private final int maxRequests;
  private final long maxBytes;
  private final AtomicInteger requests = new AtomicInteger();
  private final AtomicLong bytes = new AtomicLong();

  InFlight(int maxRequests, long maxBytes) {
    this.maxRequests = maxRequests;
    this.maxBytes = maxBytes;
  }

  /**
   * Reserves room for a message. The last admitted message may exceed the limits, because small
   * messages could otherwise starve a large one.
   *
   * @return false when there is no room
   */
  boolean tryEnter(int count, long requestBytes) {
    if (requests.getAndAdd(count) < maxRequests) {
      if (bytes.getAndAdd(requestBytes) < maxBytes) {
        return true;
      }
      bytes.addAndGet(-requestBytes);
    }
    requests.addAndGet(-count);
    return false;
  }

  void leave(int count, long requestBytes) {
    bytes.addAndGet(-requestBytes);
    requests.addAndGet(-count);
  }

  /**
   * Whether a new operation may begin. Its limit is lower, so that operations in flight can still
   * send requests.
   */
  boolean hasRoom() {
    return requests.get() < maxRequests - maxRequests / 8 && bytes.get() < maxBytes - maxBytes / 8;
  }

  int requests() {
    return requests.get();
  }
}
