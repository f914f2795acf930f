package dev.rondo.server.session;

import dev.rondo.resp.HeapUse;
import dev.rondo.resp.ReplyMemoryException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The account of the heap memory that clients make this node hold: requests, the work on them,
 * unsent replies, and the state of connections. Each holder has a {@link Charge}. Thread-safe.
 *
 * <pre>
 *   used, of the limit   consequence
 *   7/8                  pipelines run one request at a time, and waiting clients are not read from
 *   1                    large charges are refused, and the largest slow readers are disconnected
 *   9/8                  small charges and replies are refused, too
 * </pre>
 *
 * <p>The state of connections may last for days, so it gets at most half of the limit.
 *
 * <p>The account holds estimates. A request is charged before its work allocates anything, because
 * the JVM ends when its heap is full.
 */
public final class ClientMemory implements HeapUse {
  private static final long MB = 1L << 20;

  /** A holder of up to this much may use the last eighth, so that a large one cannot starve it. */
  private static final long SMALL_BYTES = 256 << 10;

  private final long maxBytes;
  private final long regionBytes;
  private final AtomicLong heldBytes = new AtomicLong();

  /** The part of {@link #heldBytes} that is the state of connections. */
  private final AtomicLong stateBytes = new AtomicLong();

  /** The number of replies that refer to each array; a value in many replies counts once. */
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

  /**
   * @param regionBytes the size of the collector's regions
   */
  public ClientMemory(long maxBytes, long regionBytes) {
    this.maxBytes = maxBytes;
    this.regionBytes = regionBytes;
  }

  /** An account that refuses nothing. */
  public static ClientMemory unlimited() {
    return new ClientMemory(Long.MAX_VALUE / 2, Integer.MAX_VALUE);
  }

  /** What an array takes of the heap: G1 gives whole regions to one of half a region or more. */
  public long bytesOfArray(long length) {
    return length < regionBytes / 2 ? length : (length / regionBytes + 1) * regionBytes;
  }

  /** A new charge for requests, or for the work on them. */
  public Charge forRequests() {
    return new Charge(this, false);
  }

  /** A new charge for what stays between requests, such as subscriptions. */
  public Charge forState() {
    return new Charge(this, true);
  }

  /** Adds memory for a holder that then has {@code ownBytes}, unless there is no room. */
  boolean tryAdd(long bytes, long ownBytes, boolean isState) {
    long margin = ownBytes <= SMALL_BYTES ? maxBytes / 8 : 0;
    // checked first, so that a hopeless charge does not make concurrent ones fail
    if (!fits(bytes, margin, isState)) {
      return false;
    }
    add(bytes, isState);
    boolean fits = fits(0, margin, isState);
    if (!fits) {
      add(-bytes, isState);
    }
    return fits;
  }

  private boolean fits(long bytes, long margin, boolean isState) {
    return heldBytes.get() + bytes <= maxBytes + margin
        && (!isState || stateBytes.get() + bytes <= maxBytes / 2 + margin);
  }

  /** Adds memory even if there is no room; a negative number subtracts. The caller bounds it. */
  public void add(long bytes, boolean isState) {
    heldBytes.addAndGet(bytes);
    if (isState) {
      stateBytes.addAndGet(bytes);
    }
  }

  /** As {@link #add}, for requests and replies that are already allocated. */
  public void changed(long byBytes) {
    heldBytes.addAndGet(byBytes);
  }

  /**
   * Reserves memory for a script's changes and for the form in which they are stored; a negative
   * number releases it.
   *
   * @return false, and nothing more is held, if there is no room
   */
  public boolean holdChanges(long bytes) {
    if (bytes > 0) {
      return tryAdd(2 * bytes, Long.MAX_VALUE, false); // comes in steps, but is no small holder
    }
    changed(2 * bytes);
    return true;
  }

  /**
   * Reserves memory while the store reads a large value; a negative number releases it. The request
   * that needs the value may have filled the account, so it can be exceeded by three eighths.
   *
   * @return false, and nothing more is held, if there is no room
   */
  public boolean holdRead(long bytes) {
    if (heldBytes.addAndGet(bytes) <= maxBytes + maxBytes / 8 * 3 || bytes <= 0) {
      return true;
    }
    changed(-bytes);
    return false;
  }

  @Override
  public void requireRoom() {
    requireRoomFor(0);
  }

  @Override
  public void requireRoom(byte[] array) {
    requireRoomFor(arrays.containsKey(new Identity(array)) ? 0 : array.length);
  }

  private void requireRoomFor(long bytes) {
    if (!fits(bytes, maxBytes / 8, false)) {
      throw new ReplyMemoryException(noRoomFor("the reply", maxBytes));
    }
  }

  @Override
  public void begin(byte[] array) {
    if (arrays.merge(new Identity(array), 1, Integer::sum) == 1) {
      changed(bytesOfArray(array.length));
    }
  }

  @Override
  public void end(byte[] array) {
    Integer left =
        arrays.computeIfPresent(new Identity(array), (_, uses) -> uses == 1 ? null : uses - 1);
    if (left == null) {
      changed(-bytesOfArray(array.length));
    }
  }

  /**
   * The error for a request that does not fit, and has had no effect. It is BUSY, which clients
   * retry, if others have taken the room.
   *
   * @param ownBytes what its holder would have needed
   */
  public String refusalOfRequest(long ownBytes) {
    return (ownBytes < maxBytes - maxBytes / 8 ? "BUSY " : "OOM ")
        + noRoomFor("the request", maxBytes)
        + ", nothing was done";
  }

  /** The error for a command that would add to the state of connections. */
  public String refusalOfState(String what) {
    return "OOM " + noRoomFor(what, maxBytes / 2) + ", nothing was done";
  }

  private static String noRoomFor(String what, long limitBytes) {
    return "node-memory has no room for %s (the limit for all clients is %d MB)"
        .formatted(what, limitBytes / MB);
  }

  /** Whether clients may have more than one request each. */
  public boolean hasRoom() {
    return heldBytes.get() < maxBytes - maxBytes / 8;
  }

  /** Whether the limit is reached even without the {@code ownBytes} of the calling connection. */
  public boolean isFullWithout(long ownBytes) {
    return heldBytes.get() - ownBytes >= maxBytes;
  }

  public long maxBytes() {
    return maxBytes;
  }

  /** What all clients hold, in bytes. */
  public long heldBytes() {
    return heldBytes.get();
  }
}
