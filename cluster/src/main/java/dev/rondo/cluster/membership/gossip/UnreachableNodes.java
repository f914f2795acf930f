package dev.rondo.cluster.membership.gossip;

import dev.rondo.cluster.NodeId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Records since when members have not been live. Most of them return within seconds: a busy machine
 * is suspected, and even considered down, more often than one fails. Thread-safe.
 */
public final class UnreachableNodes implements MembershipListener {
  private final Map<NodeId, Long> sinceNanos = new ConcurrentHashMap<>();
  private final LongSupplier nanoClock;
  private final long shortNanos;

  /**
   * @param shortNanos how long a recent absence is
   */
  public UnreachableNodes(LongSupplier nanoClock, long shortNanos) {
    this.nanoClock = nanoClock;
    this.shortNanos = shortNanos;
  }

  @Override
  public void changed(MembershipView before, MembershipView after) {
    for (Member member : after.members()) {
      if (after.isLive(member.id())) {
        sinceNanos.remove(member.id());
      } else if (before.isLive(member.id())) {
        sinceNanos.put(member.id(), nanoClock.getAsLong());
      }
    }
    sinceNanos.keySet().removeIf(node -> after.member(node) == null);
  }

  /** Whether a node that is not live was so until a moment ago. */
  public boolean wasLiveRecently(NodeId node) {
    return nanoClock.getAsLong() - since(node) < shortNanos;
  }

  /** A caller may see a change before this listener is notified of it. */
  private long since(NodeId node) {
    return sinceNanos.computeIfAbsent(node, _ -> nanoClock.getAsLong());
  }
}
