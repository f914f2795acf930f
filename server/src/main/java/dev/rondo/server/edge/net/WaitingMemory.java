package dev.rondo.server.edge.net;

import dev.rondo.resp.HeapUse;
import dev.rondo.resp.ReplyMemoryException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the heap memory of waiting data of all clients: unsent replies, requests that wait for
 * them, and the commands of open transactions. A value in many replies counts once. Thread-safe.
 *
 * <p>Below 7/8 of the limit there is room for waiting requests. At the limit, the clients with the
 * most waiting data are disconnected, see {@link ClientEviction}; but a single client may reach it
 * with a long reply. When the limit is exceeded by a quarter, replies that need more memory fail.
 */
public final class WaitingMemory implements HeapUse {
  private static final long MB = 1L << 20;

  private final long maxBytes;
  private final AtomicLong heldBytes = new AtomicLong();
  private final Map<Identity, Integer> arrays = new ConcurrentHashMap<>();

  /** An array as a map key, compared by identity. */
  private static final class Identity {
    private final byte[] array;

    Identity(byte[] array) {
      this.array = array;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // identity is meant
    public boolean equals(Object other) {
      return other instanceof Identity identity && identity.array == array;
    }

    @Override
    public int hashCode() {
      return System.identityHashCode(array);
    }
  }

  public WaitingMemory(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  @Override
  public void requireRoom() {
    if (heldBytes.get() - maxBytes >= maxBytes / 4) {
      throw new ReplyMemoryException(
          "node-memory leaves no more than %d MB for replies that wait".formatted(maxBytes / MB));
    }
  }

  @Override
  public void begin(byte[] array) {
    if (arrays.merge(new Identity(array), 1, Integer::sum) == 1) {
      heldBytes.addAndGet(array.length);
    }
  }

  @Override
  public void end(byte[] array) {
    Integer left =
        arrays.computeIfPresent(new Identity(array), (_, uses) -> uses == 1 ? null : uses - 1);
    if (left == null) {
      heldBytes.addAndGet(-array.length);
    }
  }

  /** Adds to the memory of waiting requests; a negative number subtracts. */
  void changed(long byBytes) {
    heldBytes.addAndGet(byBytes);
  }

  /**
   * Reserves memory for commands that wait for EXEC or for a script's changes; a negative number
   * releases it.
   *
   * @return false, and nothing more is held, if there is no room
   */
  public boolean hold(long bytes) {
    if (heldBytes.addAndGet(bytes) <= maxBytes || bytes <= 0) {
      return true;
    }
    heldBytes.addAndGet(-bytes);
    return false;
  }

  /** Whether more requests may be received that have to wait. */
  boolean hasRoom() {
    return heldBytes.get() < maxBytes - maxBytes / 8;
  }

  /** Whether the limit is reached even without the {@code ownBytes} of the calling connection. */
  boolean isFullWithout(long ownBytes) {
    return heldBytes.get() - ownBytes >= maxBytes;
  }

  long maxBytes() {
    return maxBytes;
  }

  /** What waits for all clients, in bytes. */
  public long heldBytes() {
    return heldBytes.get();
  }
}
