package dev.rondo.server.keyspace.events;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.gossip.LeaseShare;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Decides which node of a cluster publishes that a key has expired: all replicas notice it, and the
 * coordinator of the key's slot publishes it.
 *
 * <p>A node that becomes the coordinator because the previous one failed publishes the expiries
 * since then and from the {@value #OVERLAP_MILLIS} ms before, when the previous one may already
 * have failed unnoticed. So expiries that the previous one published in its last second are
 * published twice. For this, every node remembers recent expiries that it did not publish.
 *
 * <p>An expired entry may return from a replica that noticed the expiry later, and expire again. So
 * published expiries are remembered for some time, and older ones are not published.
 */
public final class ClusterExpiryPublisher implements ExpiryPublisher {
  /** The time before a takeover whose expiries are published again. */
  static final long OVERLAP_MILLIS = 1000;

  /** How long published expiries are remembered at least, unless there are too many. */
  static final long MEMORY_MILLIS = 60_000;

  /**
   * The limit on remembered expiries of other coordinators. Up to twice as many published ones are
   * kept.
   */
  static final int MAX_REMEMBERED = 100_000;

  private static final long NOT_OURS = Long.MAX_VALUE;

  private final ClusterState state;
  private final InstantSource clock;

  @GuardedBy("this")
  private final long[] oursSinceMillis = new long[Slots.COUNT];

  @GuardedBy("this")
  private final Deque<Ended> ofOthers = new ArrayDeque<>();

  @GuardedBy("this")
  private Set<Published> published = new HashSet<>();

  @GuardedBy("this")
  private Set<Published> publishedBefore = new HashSet<>();

  @GuardedBy("this")
  private long rotatedAtMillis;

  @GuardedBy("this")
  private List<Object> lastView = List.of();

  private record Ended(Key key, Entry entry) {}

  private record Published(Key key, long endMillis) {}

  public ClusterExpiryPublisher(ClusterState state, InstantSource clock) {
    this.state = state;
    this.clock = clock;
    Arrays.fill(oursSinceMillis, NOT_OURS);
  }

  @Override
  public synchronized boolean publishesHere(Key key, Entry ended) {
    if (oursSinceMillis[key.slot()] == NOT_OURS) {
      if (ofOthers.size() == MAX_REMEMBERED) {
        ofOthers.removeFirst();
      }
      ofOthers.addLast(new Ended(key, ended.unloaded()));
      return false;
    }
    return notePublished(key, ended);
  }

  @GuardedBy("this")
  private boolean notePublished(Key key, Entry ended) {
    long end = ended.endMillis();
    long now = clock.millis();
    if (now - rotatedAtMillis > MEMORY_MILLIS || published.size() == MAX_REMEMBERED) {
      publishedBefore = published;
      published = new HashSet<>();
      rotatedAtMillis = now;
    }
    Published expiry = new Published(key, end);
    return end >= oursSinceMillis[key.slot()] - OVERLAP_MILLIS
        && end >= now - MEMORY_MILLIS
        && !publishedBefore.contains(expiry)
        && published.add(expiry);
  }

  /**
   * Checks for new coordinators; called several times a second.
   *
   * @param publish receives the expiries that this node has to publish now
   */
  public void tick(BiConsumer<Key, Entry> publish) {
    for (Ended ended : takenOver()) {
      publish.accept(ended.key(), ended.entry());
    }
  }

  @SuppressWarnings("GuardedBy") // the lambdas run at once, under the lock
  private synchronized List<Ended> takenOver() {
    long now = clock.millis();
    forgetOld(now);
    if (!viewChanged()) {
      return List.of();
    }
    for (int slot = 0; slot < oursSinceMillis.length; slot++) {
      // not the holder of the lease, which may change without a change of the view
      if (!state.self().equals(state.preferred(slot, state.replicas(slot)))) {
        oursSinceMillis[slot] = NOT_OURS;
      } else if (oursSinceMillis[slot] == NOT_OURS) {
        oursSinceMillis[slot] = now;
      }
    }
    List<Ended> ours = new ArrayList<>();
    ofOthers.removeIf(
        ended -> {
          boolean isOurs = oursSinceMillis[ended.key().slot()] != NOT_OURS;
          if (isOurs && notePublished(ended.key(), ended.entry())) {
            ours.add(ended);
          }
          return isOurs;
        });
    return ours;
  }

  @GuardedBy("this")
  private void forgetOld(long now) {
    while (!ofOthers.isEmpty()
        && ofOthers.getFirst().entry().endMillis() < now - 2 * OVERLAP_MILLIS) {
      ofOthers.removeFirst();
    }
  }

  /** Whether ring or membership have changed. */
  @GuardedBy("this")
  private boolean viewChanged() {
    List<Object> view = new ArrayList<>();
    view.add(state.epoch());
    for (NodeId node : nodes()) {
      view.add(node);
      view.add(state.isLive(node));
      view.add(state.isCaughtUp(node));
      for (int step = 0; step < LeaseShare.STEPS; step++) {
        view.add(state.accepts(node, step * LeaseShare.STRIPE_SLOTS));
      }
    }
    boolean changed = !view.equals(lastView);
    lastView = view;
    return changed;
  }

  private List<NodeId> nodes() {
    List<NodeId> nodes = new ArrayList<>(state.replicas(0));
    state.fallbacks(0).forEach(nodes::add);
    return nodes;
  }
}
