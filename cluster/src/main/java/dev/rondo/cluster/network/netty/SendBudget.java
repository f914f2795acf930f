package dev.rondo.cluster.network.netty;

import java.util.concurrent.atomic.AtomicLong;

/** Counts the bytes that wait to be sent on one connection, and limits them. Thread-safe. */
final class SendBudget {
  private final AtomicLong reservedBytes = new AtomicLong();

  /**
   * Reserves room for a message. The last one may exceed the limit: if a large message were refused
   * and a small one accepted, a client's later write would overtake an earlier one.
   *
   * @return false when there is no room
   */
  boolean tryReserve(long bytes, long maxBytes) {
    long reserved = reservedBytes.get();
    while (reserved < maxBytes) {
      if (reservedBytes.compareAndSet(reserved, reserved + bytes)) {
        return true;
      }
      reserved = reservedBytes.get();
    }
    return false;
  }

  void release(long bytes) {
    long left = reservedBytes.addAndGet(-bytes);
    if (left < 0) {
      throw new IllegalStateException("more was released than reserved: " + left);
    }
  }

  long reservedBytes() {
    return reservedBytes.get();
  }
}
