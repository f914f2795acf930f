package dev.rondo.cluster.membership.gossip;

import dev.rondo.cluster.NodeId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Limits how often the shared state, which may be large, is sent to one member. */
final class StatePackets {
  private static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final int maxPeers;
  private final Map<NodeId, Long> sentAtNanos = new LinkedHashMap<>();

  StatePackets(int maxPeers) {
    this.maxPeers = maxPeers;
  }

  /** Whether a packet may be sent to a member now; if so, it counts as sent. */
  boolean mayGoTo(NodeId peer, long nowNanos) {
    sentAtNanos.values().removeIf(sent -> nowNanos - sent >= MIN_INTERVAL_NANOS);
    if (sentAtNanos.containsKey(peer) || sentAtNanos.size() >= maxPeers) {
      return false;
    }
    sentAtNanos.put(peer, nowNanos);
    return true;
  }
}
