package dev.rondo.cluster.network.peer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * How many bytes a bulk transfer may have in flight on a link whose bandwidth is unknown: as many
 * as were confirmed within two round trips and 200 ms. The window thus grows while the link is
 * free, and a full link queues the transfer for no longer than that time. TCP alone would fill all
 * buffers on the way, and leases and gossip would wait behind them. Times are monotonic.
 * Thread-safe.
 */
public final class LinkWindow {
  /** The value of a round trip that has not been measured. */
  public static final long UNKNOWN = Integer.MAX_VALUE;

  /** Small, because each node of a region begins with it, all at the same time and on one link. */
  private static final long MIN_BYTES = 8 << 10;

  private static final long QUEUE_MILLIS = 200;

  /**
   * After this time without a timely confirmation, the window is at its minimum, and the path is
   * longer.
   */
  private static final long REROUTED_MILLIS = 10_000;

  private record Confirmed(long millis, long bytes) {}

  /** The recent confirmations, at most one element for each millisecond. */
  @GuardedBy("this")
  private final Deque<Confirmed> recent = new ArrayDeque<>();

  @GuardedBy("this")
  private long recentBytes;

  @GuardedBy("this")
  private long roundTripMillis;

  /**
   * The shortest round trip of the latest confirmations, which were all late; otherwise unknown.
   */
  @GuardedBy("this")
  private long shortestLateMillis = UNKNOWN;

  @GuardedBy("this")
  private long lateSinceMillis;

  /**
   * @param roundTripMillis the shortest one before the transfer, or {@link #UNKNOWN}. Those of the
   *     transfer itself may all include the queue of others that began with it
   */
  public LinkWindow(long roundTripMillis) {
    this.roundTripMillis = roundTripMillis;
  }

  /** The receiver has confirmed some bytes. */
  public synchronized void confirmed(long bytes, long sentMillis, long nowMillis) {
    measured(nowMillis - sentMillis, nowMillis);
    boolean isSameTime = !recent.isEmpty() && recent.getLast().millis() == nowMillis;
    recent.add(new Confirmed(nowMillis, bytes + (isSameTime ? recent.removeLast().bytes() : 0)));
    recentBytes += bytes;
  }

  @GuardedBy("this")
  private void measured(long millis, long nowMillis) {
    roundTripMillis = Math.min(roundTripMillis, millis);
    if (shortestLateMillis == UNKNOWN) {
      lateSinceMillis = nowMillis;
    }
    shortestLateMillis = millis < spanMillis() ? UNKNOWN : Math.min(shortestLateMillis, millis);
    if (shortestLateMillis != UNKNOWN && nowMillis - lateSinceMillis >= REROUTED_MILLIS) {
      roundTripMillis = shortestLateMillis;
    }
  }

  @GuardedBy("this")
  private long spanMillis() {
    return 2 * roundTripMillis + QUEUE_MILLIS;
  }

  /** Whether more may be sent. */
  public synchronized boolean hasRoom(long inFlightBytes, long nowMillis) {
    long sinceMillis = nowMillis - spanMillis();
    while (!recent.isEmpty() && recent.getFirst().millis() < sinceMillis) {
      recentBytes -= recent.removeFirst().bytes();
    }
    return inFlightBytes < Math.max(MIN_BYTES, recentBytes);
  }
}
