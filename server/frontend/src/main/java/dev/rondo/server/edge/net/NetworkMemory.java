package dev.rondo.server.edge.net;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the memory of all connections outside the heap: unsent replies, and incomplete requests.
 * Each connection is limited, but many may reach their limits at once. Thread-safe.
 *
 * <p>Above half of the limit, memory is scarce: replies are written to the heap, and a client with
 * many unsent replies is not read from. At the limit it is full: a client that does not read its
 * replies at once, or sends a long request in pieces, is disconnected.
 */
public final class NetworkMemory {
  private final long maxBytes;
  private final AtomicLong heldBytes = new AtomicLong();

  public NetworkMemory(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Adds to the memory that connections hold; a negative number subtracts. */
  void changed(long byBytes) {
    heldBytes.addAndGet(byBytes);
  }

  /** Whether clients should read their replies before they send more requests. */
  boolean isScarce() {
    return heldBytes.get() >= maxBytes / 2;
  }

  /** Whether memory is full even without the {@code ownBytes} of the calling connection. */
  boolean isFullWithout(long ownBytes) {
    return heldBytes.get() - ownBytes >= maxBytes;
  }

  /** What all connections hold, in bytes; each may be wrong by some kilobytes. */
  public long heldBytes() {
    return heldBytes.get();
  }
}
