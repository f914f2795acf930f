package dev.rondo.cluster.network.netty;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.network.transport.NodeAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores why connections with peers were refused, and logs it once per minute for each.
 * Thread-safe.
 */
final class RefusalLog {
  private static final Logger LOG = LoggerFactory.getLogger(RefusalLog.class);

  private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Peers can invent addresses; beyond this number the oldest is forgotten. */
  static final int MAX_PEERS = 256;

  private record Noted(Refusal refusal, long loggedAtNanos) {}

  private final LongSupplier nanoClock;

  @GuardedBy("this")
  private final Map<String, Noted> byPeer = new LinkedHashMap<>();

  RefusalLog(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /**
   * Records a refusal.
   *
   * @param peer a {@link NodeAddress} as text, or whatever else is known of the peer
   * @return whether it was logged
   */
  synchronized boolean note(String peer, Refusal refusal) {
    long now = nanoClock.getAsLong();
    Noted before = byPeer.remove(peer);
    boolean log = before == null || now - before.loggedAtNanos() >= QUIET_NANOS;
    byPeer.put(peer, new Noted(refusal, log || before == null ? now : before.loggedAtNanos()));
    if (byPeer.size() > MAX_PEERS) {
      byPeer.remove(byPeer.keySet().iterator().next());
    }
    if (log) {
      LOG.warn("no connection with {}: {}", peer, refusal);
    }
    return log;
  }

  /** Forgets a peer's refusal after a success. */
  synchronized void clear(NodeAddress peer) {
    byPeer.remove(peer.toString());
  }

  /** The latest refusal since the last success. */
  synchronized @Nullable Refusal last(String peer) {
    Noted noted = byPeer.get(peer);
    return noted == null ? null : noted.refusal();
  }
}
