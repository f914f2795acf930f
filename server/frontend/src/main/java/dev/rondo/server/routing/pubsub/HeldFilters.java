package dev.rondo.server.routing.pubsub;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.server.routing.peer.ChannelFilter;
import dev.rondo.server.routing.peer.ForwardReplyCodec;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.Peers;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link ChannelFilter}s that this node has leased from others, so that it sends them only what
 * their clients subscribe to. A node without a valid lease gets everything. See {@code
 * server/FORWARD.md}, "Channel filters". Thread-safe.
 */
final class HeldFilters {
  private static final Logger LOG = LoggerFactory.getLogger(HeldFilters.class);

  /** Counted from the request, so the lease ends here before it ends at its grantor. */
  static final long LEASE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Fewer messages in half a lease are cheaper to send than to filter. */
  private static final int MIN_MESSAGES = 4;

  private final Peers peers;
  private final LongUnaryOperator machineOffsetNanos;
  private final Map<NodeId, Lease> leases = new ConcurrentHashMap<>();

  /**
   * @param machineOffsetNanos from a time of the monotonic clock to the machine's wall clock. A
   *     lease ends on either clock, because only the wall clock goes on while the machine is
   *     suspended
   */
  HeldFilters(Peers peers, LongUnaryOperator machineOffsetNanos) {
    this.peers = peers;
    this.machineOffsetNanos = machineOffsetNanos;
  }

  /** The filter for one message to a node. Renews the lease while messages are frequent. */
  ChannelFilter forMessageTo(NodeId node) {
    long now = peers.nanoTime();
    long wall = now + machineOffsetNanos.applyAsLong(now);
    Lease lease = leases.get(node);
    if (lease == null) {
      leases.keySet().removeIf(other -> peers.state().addressOf(other) == null);
      lease = leases.computeIfAbsent(node, _ -> new Lease(now));
    }
    // a SUBSCRIBE must not wait for another region
    if (lease.countMessage(now) && peers.state().isNear(node)) {
      renew(node, lease, now, wall);
    }
    return lease.filterAt(now, wall);
  }

  private void renew(NodeId node, Lease lease, long now, long wall) {
    long revocations = lease.revocations();
    peers.ask(
        node,
        new ForwardRequest.LeaseFilter(peers.state().self()),
        ForwardReplyCodec::decodeFilter,
        Completions.of(
            filter -> lease.granted(filter, now, wall, revocations),
            cause -> LOG.debug("node {} did not report its channels", node, cause)));
  }

  /** Drops the filter of a node, and those that are still in flight. */
  void revoke(NodeId node) {
    Lease lease = leases.get(node);
    if (lease != null) {
      lease.revoke();
    }
  }

  private static final class Lease {
    @GuardedBy("this")
    private ChannelFilter filter = ChannelFilter.EVERYTHING;

    @GuardedBy("this")
    private long endNanos;

    @GuardedBy("this")
    private long wallEndNanos;

    @GuardedBy("this")
    private long revocations;

    @GuardedBy("this")
    private long countedSinceNanos;

    @GuardedBy("this")
    private long messages;

    Lease(long now) {
      countedSinceNanos = now;
    }

    /** Returns whether to renew the lease. */
    synchronized boolean countMessage(long now) {
      if (now - countedSinceNanos >= LEASE_NANOS / 2) {
        countedSinceNanos = now;
        messages = 0;
      }
      return ++messages == MIN_MESSAGES;
    }

    synchronized ChannelFilter filterAt(long now, long wall) {
      return endNanos - now > 0 && wallEndNanos - wall > 0 ? filter : ChannelFilter.EVERYTHING;
    }

    synchronized long revocations() {
      return revocations;
    }

    /** A revocation may overtake the grant that it concerns. */
    synchronized void granted(
        ChannelFilter granted, long askedNanos, long askedWallNanos, long revocationsAtRequest) {
      if (revocations == revocationsAtRequest) {
        filter = granted;
        endNanos = askedNanos + LEASE_NANOS;
        wallEndNanos = askedWallNanos + LEASE_NANOS;
      }
    }

    synchronized void revoke() {
      revocations++;
      filter = ChannelFilter.EVERYTHING;
    }
  }
}
