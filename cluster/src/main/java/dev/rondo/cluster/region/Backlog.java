package dev.rondo.cluster.region;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The writes of this node that one region has not confirmed: in flight, or kept as hints. Times are
 * monotonic. Thread-safe.
 */
final class Backlog {
  // Far below the limits of all open requests, so that a slow WAN makes no local request fail.
  private static final int MAX_RECORDS = 8192;
  private static final long MAX_BYTES = 16 << 20;

  /** On a link that is this slow, further writes would only time out. */
  private static final long STALLED_MILLIS = 2000;

  /** Longer than gossip takes to report the beginning or the end of a partition for all nodes. */
  private static final long STEADY_MILLIS = 10_000;

  /** A record in flight. */
  static final class Sent {
    final long millis;
    private final long bytes;

    private Sent(long millis, long bytes) {
      this.millis = millis;
      this.bytes = bytes;
    }
  }

  @GuardedBy("this")
  private final Set<Sent> inFlight = new LinkedHashSet<>();

  @GuardedBy("this")
  private long bytes;

  @GuardedBy("this")
  private long hintedSinceMillis;

  @GuardedBy("this")
  private int liveNodes;

  @GuardedBy("this")
  private long liveSinceMillis;

  @GuardedBy("this")
  private long skipped;

  /**
   * @param nowMillis counts as the time of the hints from an earlier run
   */
  Backlog(long nowMillis) {
    this.hintedSinceMillis = nowMillis;
  }

  /** Notes a record as sent; null if too much is in flight. */
  synchronized @Nullable Sent tryAdd(long size, long nowMillis) {
    if (inFlight.size() >= MAX_RECORDS
        || bytes >= MAX_BYTES
        || nowMillis - oldestInFlight(nowMillis) > STALLED_MILLIS) {
      return null;
    }
    Sent sent = new Sent(nowMillis, size);
    inFlight.add(sent);
    bytes += size;
    return sent;
  }

  synchronized void noteLive(int nodes, long nowMillis) {
    liveSinceMillis = nodes == liveNodes ? liveSinceMillis : nowMillis;
    liveNodes = nodes;
  }

  /**
   * Gives up a record whose slot has no majority, if the rest of the region is there. As a hint, it
   * would block those of the other slots, and the plan that restores the majority.
   */
  synchronized boolean trySkip(long nowMillis) {
    boolean skips = liveNodes > 0 && nowMillis - liveSinceMillis > STEADY_MILLIS;
    skipped += skips ? 1 : 0;
    return skips;
  }

  synchronized long skipped() {
    return skipped;
  }

  synchronized void remove(Sent sent) {
    bytes -= inFlight.remove(sent) ? sent.bytes : 0;
  }

  /**
   * The age of the oldest write; 0 for none. A write must become a hint before it is {@linkplain
   * #remove removed}.
   */
  synchronized long ageMillis(BooleanSupplier hasHints, long nowMillis) {
    if (!hasHints.getAsBoolean()) {
      hintedSinceMillis = oldestInFlight(nowMillis); // no later hint is older
    }
    return Math.max(0, nowMillis - hintedSinceMillis);
  }

  @GuardedBy("this")
  private long oldestInFlight(long otherwise) {
    return inFlight.isEmpty() ? otherwise : inFlight.iterator().next().millis;
  }
}
