package dev.rondo.server.routing.pubsub;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.AllOf;
import dev.rondo.cluster.async.Completions;
import dev.rondo.server.routing.peer.ChannelFilter;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.server.session.SubscriptionKind;
import dev.rondo.server.session.Subscriptions;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The leases on this node's {@link ChannelFilter} that other nodes may hold. A new subscription is
 * confirmed only when each lease that does not cover it is revoked or has expired. See {@link
 * HeldFilters}. Thread-safe.
 */
final class GrantedFilters {
  /** Longer than the holder's, whose clock may be slower. */
  private static final long LEASE_NANOS = HeldFilters.LEASE_NANOS * 5 / 4;

  private final Peers peers;
  private final Subscriptions subscriptions;

  /** A node that missed a renewal uses its previous filter, so each has up to four. */
  @GuardedBy("this")
  private final List<Grant> grants = new ArrayList<>();

  GrantedFilters(Peers peers, Subscriptions subscriptions) {
    this.peers = peers;
    this.subscriptions = subscriptions;
    // stands for the leases from before a restart
    grants.add(new Grant(null, new ChannelFilter(List.of(), List.of())));
  }

  /** Leases the present filter to a node. */
  synchronized ChannelFilter grant(NodeId holder) {
    ChannelFilter filter = ChannelFilter.of(subscriptions);
    grants.removeIf(Grant::hasEnded);
    grants.add(new Grant(holder, filter));
    return filter;
  }

  /**
   * Runs a task once no node filters out the messages of some subscriptions, which must exist
   * already.
   */
  void whenCovered(SubscriptionKind kind, List<String> names, Runnable task) {
    List<Grant> outdated =
        valid().stream()
            .filter(grant -> !names.stream().allMatch(name -> grant.filter.covers(kind, name)))
            .toList();
    AllOf.each(outdated, Grant::revoke, Completions.always(task));
  }

  private synchronized List<Grant> valid() {
    grants.removeIf(Grant::hasEnded);
    return List.copyOf(grants);
  }

  private final class Grant {
    private final @Nullable NodeId holder;
    private final ChannelFilter filter;
    private final long endNanos = peers.nanoTime() + LEASE_NANOS;

    /** At most one for each connection. */
    @GuardedBy("this")
    private final List<Completion<Done>> waiting = new ArrayList<>();

    private volatile boolean isRevoked;

    /**
     * @param holder null if it is unknown
     */
    Grant(@Nullable NodeId holder, ChannelFilter filter) {
      this.holder = holder;
      this.filter = filter;
    }

    boolean hasEnded() {
      return isRevoked || peers.nanoTime() - endNanos >= 0;
    }

    void revoke(Completion<Done> done) {
      boolean isFirst;
      synchronized (this) {
        isFirst = waiting.isEmpty();
        waiting.add(done);
      }
      if (hasEnded()) {
        end();
      } else if (isFirst) {
        if (holder != null) {
          peers.tell(
              List.of(holder),
              new ForwardRequest.RevokeFilter(peers.state().self()),
              missed -> {
                if (missed.isEmpty()) {
                  end();
                }
              });
        }
        peers.after(
            Math.max(0, TimeUnit.NANOSECONDS.toMillis(endNanos - peers.nanoTime())) + 1, this::end);
      }
    }

    private void end() {
      isRevoked = true;
      List<Completion<Done>> released;
      synchronized (this) {
        released = List.copyOf(waiting);
        waiting.clear();
      }
      released.forEach(done -> done.success(Done.DONE));
    }
  }
}
