package dev.rondo.cluster.network.transport;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the {@linkplain Message.Request#parts parts} of a request that have no reply. Thread-safe.
 */
public final class OpenParts {
  private final AtomicInteger open;

  public OpenParts(Message.Request request) {
    this.open = new AtomicInteger(request.parts());
  }

  /** Ends at most {@code parts} parts, and returns how many of them were still open. */
  public int end(int parts) {
    return Math.min(parts, open.getAndAccumulate(parts, (left, less) -> Math.max(0, left - less)));
  }

  public boolean isEmpty() {
    return open.get() == 0;
  }
}
