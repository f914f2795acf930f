package dev.rondo.server.keyspace.events;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.LeaseShare;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.server.keyspace.events.UnpublishedExpiries.Expiry;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.key.Slots;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Decides which node of a cluster publishes that a key has expired: all replicas notice it, and the
 * coordinator of the key's slot publishes it.
 *
 * <p>A node that becomes the coordinator publishes the expiries since then and from the {@value
 * #OVERLAP_MILLIS} ms before, when the previous one may already have stopped. So the last expiries
 * of the previous one are published twice. After a node fails or stops, the overlap is longer, and
 * includes the expiries that any node may have postponed. For this, every node remembers the
 * expiries that it left to others, until they can be neither.
 *
 * <p>An expired entry may return from a replica that noticed the expiry later, and expire again. So
 * published expiries are remembered for some time, and older ones are not published.
 */
final class ClusterExpiryPublisher implements ExpiryPublisher {
  /** The time before a takeover whose expiries are published again. */
  private static final long OVERLAP_MILLIS = 1000;

  /**
   * Replaces {@link #OVERLAP_MILLIS} when a node has gone. It covers a failed node's last sweep,
   * the detection, which takes seconds if its heartbeats were irregular, and a tick.
   */
  static final long FAILURE_OVERLAP_MILLIS = 4000;

  /** How long published expiries are remembered at least, unless there are too many. */
  static final long MEMORY_MILLIS = 60_000;

  /** Up to twice this many published expiries are remembered. */
  private static final int MAX_PUBLISHED = 100_000;

  /** For how many ticks a node may still hold back an expiry after its postponement has ended. */
  static final int POSTPONEMENT_TICKS = 8;

  private static final long NOT_OURS = Long.MAX_VALUE;

  private final ClusterState state;
  private final InstantSource clock;

  @GuardedBy("this")
  private final long[] oursSinceMillis = new long[Slots.COUNT];

  @GuardedBy("this")
  private final UnpublishedExpiries ofOthers;

  /** The arguments of the latest ticks. */
  @GuardedBy("this")
  private final Deque<Long> postponedSinceMillis = new ArrayDeque<>();

  /** The other members that were live and caught up at the last tick. */
  @GuardedBy("this")
  private List<NodeId> serving = List.of();

  @GuardedBy("this")
  private Set<Published> published = new HashSet<>();

  @GuardedBy("this")
  private Set<Published> publishedBefore = new HashSet<>();

  @GuardedBy("this")
  private long rotatedAtMillis;

  @GuardedBy("this")
  private List<Object> lastView = List.of();

  private record Published(Key key, long endMillis) {}

  ClusterExpiryPublisher(ClusterState state, InstantSource clock, long maxBytes) {
    this.ofOthers = new UnpublishedExpiries(maxBytes);
    this.state = state;
    this.clock = clock;
    Arrays.fill(oursSinceMillis, NOT_OURS);
  }

  @Override
  public synchronized boolean publishesHere(Key key, Entry ended) {
    if (oursSinceMillis[key.slot()] == NOT_OURS) {
      Expiry expiry = new Expiry(key, ended);
      boolean isDone = ofOthers.offer(expiry);
      while (!isDone) { // the oldest is the most likely to be published
        isDone = ofOthers.takeWhile(_ -> true, 1).isEmpty() || ofOthers.offer(expiry);
      }
      return false;
    }
    return ended.endMillis() >= clock.millis() - MEMORY_MILLIS
        && isOurs(key, ended)
        && notePublished(key, ended);
  }

  @GuardedBy("this")
  private boolean isOurs(Key key, Entry ended) {
    return ended.endMillis() >= oursSinceMillis[key.slot()];
  }

  @GuardedBy("this")
  private boolean notePublished(Key key, Entry ended) {
    long now = clock.millis();
    if (now - rotatedAtMillis > MEMORY_MILLIS || published.size() == MAX_PUBLISHED) {
      publishedBefore = published;
      published = new HashSet<>();
      rotatedAtMillis = now;
    }
    Published expiry = new Published(key, ended.endMillis());
    return !publishedBefore.contains(expiry) && published.add(expiry);
  }

  /**
   * Checks for new coordinators; called four times a second.
   *
   * @param postponedSinceMillis any node may be holding back the expiries from this time on
   * @param publish receives the expiries that this node has to publish now
   */
  void tick(long postponedSinceMillis, BiConsumer<Key, Entry> publish) {
    for (Expiry expiry : takenOver(postponedSinceMillis)) {
      publish.accept(expiry.key(), expiry.ended());
    }
  }

  @SuppressWarnings("GuardedBy") // the lambdas run at once, under the lock
  private synchronized List<Expiry> takenOver(long latestPostponedSinceMillis) {
    postponedSinceMillis.addLast(latestPostponedSinceMillis);
    if (postponedSinceMillis.size() > POSTPONEMENT_TICKS) {
      postponedSinceMillis.removeFirst();
    }
    long recentMillis = clock.millis() - OVERLAP_MILLIS;
    long unpublishedMillis =
        Math.min(clock.millis() - FAILURE_OVERLAP_MILLIS, Collections.min(postponedSinceMillis));
    ofOthers.takeWhile(
        oldest -> oldest.ended().endMillis() < unpublishedMillis - OVERLAP_MILLIS,
        Integer.MAX_VALUE);
    List<NodeId> before = serving;
    serving = state.liveOthers().stream().filter(state::isCaughtUp).toList();
    boolean hasFailed = !serving.containsAll(before);
    if (!viewChanged() && !hasFailed) {
      return List.of();
    }
    boolean takesOver = false;
    for (int slot = 0; slot < oursSinceMillis.length; slot++) {
      // not the holder of the lease, which may change without a change of the view
      boolean isOurs = state.self().equals(state.preferred(slot, state.replicas(slot)));
      long sinceMillis =
          isOurs
              ? Math.min(oursSinceMillis[slot], hasFailed ? unpublishedMillis : recentMillis)
              : NOT_OURS;
      takesOver |= sinceMillis < oursSinceMillis[slot];
      oursSinceMillis[slot] = sinceMillis;
    }
    if (!takesOver) {
      return List.of(); // in a partition the queue may be long, and sweepers wait for this lock
    }
    return ofOthers.takeAll(expiry -> isOurs(expiry.key(), expiry.ended())).stream()
        .filter(expiry -> notePublished(expiry.key(), expiry.ended()))
        .toList();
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
