package dev.rondo.server.edge.net;

import dev.rondo.resp.PayloadBudget;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the memory of all requests that are being received. Thread-safe. */
public final class PayloadPool implements PayloadBudget {
  private final long maxBytes;
  private final AtomicLong reservedBytes = new AtomicLong();

  public PayloadPool(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  @Override
  public boolean tryReserve(long bytes) {
    if (reservedBytes.addAndGet(bytes) <= maxBytes) {
      return true;
    }
    reservedBytes.addAndGet(-bytes);
    return false;
  }

  @Override
  public void release(long bytes) {
    reservedBytes.addAndGet(-bytes);
  }
}
