package dev.rondo.server.routing.tracking;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Answers;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.replica.PutListener;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.server.routing.peer.ForwardReplyCodec;
import dev.rondo.server.routing.peer.ForwardRequest;
import dev.rondo.server.routing.peer.Outbox;
import dev.rondo.server.routing.peer.Peers;
import dev.rondo.server.routing.peer.RequestHandlers;
import dev.rondo.server.session.OwnChange;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Client-side caching for keys that a node has no copy of. A node with caching clients, a
 * <i>watcher</i>, registers with all others every two seconds. The coordinator of a write notifies
 * the watchers that have no copy of the key. When a watcher may have missed a notification, it
 * invalidates everything that its clients have read: when a node of the ring has failed, which may
 * not have sent its last records either; when one does not know of the registration, or could not
 * reach it; when the ring has changed; and when the watcher itself was unreachable. Thread-safe.
 */
public final class RemoteTracking implements PutListener {
  private static final long LEASE_NANOS = 10_000_000_000L;
  private static final long RENEW_NANOS = 2_000_000_000L;
  private static final int KEY_BYTES = 16;
  private static final Outbox.Format<byte[]> FORMAT =
      new Outbox.Format<>(ForwardRequest.Changed::new, key -> KEY_BYTES + key.length);

  private final ClusterState state;
  private final Peers peers;
  private final int replicas;
  private final PutListener clientsHere;
  private final Runnable forgetAll;
  private final Map<NodeId, Watcher> watchers = new ConcurrentHashMap<>();

  /** The changes of running writes with NOLOOP, by an origin that is no client's id. */
  private final Map<Long, Queue<OwnChange>> ownChanges = new ConcurrentHashMap<>();

  private final AtomicLong origins = new AtomicLong();

  // As a watcher; under the lock of this object.
  @GuardedBy("this")
  private final Set<NodeId> notifiers = new HashSet<>();

  @GuardedBy("this")
  private List<NodeId> liveBefore = List.of();

  @GuardedBy("this")
  private long renewedNanos;

  @GuardedBy("this")
  private long epoch = -1;

  @GuardedBy("this")
  private boolean wasCatchingUp;

  /** A registered watcher, the end of its registration, and its waiting notifications. */
  private record Watcher(long untilNanos, Outbox<byte[]> outbox) {}

  /**
   * @param replicas N
   * @param clientsHere receives changes that other nodes report; enabled while clients cache
   * @param forgetAll invalidates everything that clients of this node have read
   */
  public RemoteTracking(Peers peers, int replicas, PutListener clientsHere, Runnable forgetAll) {
    this.state = peers.state();
    this.peers = peers;
    this.replicas = replicas;
    this.clientsHere = clientsHere;
    this.forgetAll = forgetAll;
  }

  // As the coordinator of writes.

  /**
   * Registers another node; returns whether it was notified of everything since its last
   * registration.
   */
  public boolean watched(NodeId node) {
    long now = peers.nanoTime();
    Watcher before = watchers.get(node);
    if (before != null && before.untilNanos() - now > 0) {
      watchers.put(node, new Watcher(now + LEASE_NANOS, before.outbox()));
      return true;
    }
    Outbox<byte[]> outbox =
        new Outbox<>(node, peers.forwarder(), FORMAT, () -> watchers.remove(node));
    watchers.put(node, new Watcher(now + LEASE_NANOS, outbox));
    return false;
  }

  @Override
  public boolean isListening() {
    return !watchers.isEmpty() || !ownChanges.isEmpty();
  }

  /** Returns a new origin, whose changes are kept until {@link #endOrigin}. */
  public long beginOrigin() {
    long origin = origins.decrementAndGet();
    ownChanges.put(origin, new ConcurrentLinkedQueue<>());
    return origin;
  }

  public List<OwnChange> endOrigin(long origin) {
    return List.copyOf(Objects.requireNonNull(ownChanges.remove(origin)));
  }

  @Override
  public void changed(Key key, long origin, @Nullable Entry entry) {
    Queue<OwnChange> own = origin < 0 ? ownChanges.get(origin) : null;
    if (own != null) {
      own.add(new OwnChange(key.inDatabase(0), OwnChange.versionOf(entry)));
    }
    changed(key, origin);
  }

  /** Every node empties its databases itself, and notifies its own clients. */
  @Override
  public void flushed() {}

  @Override
  public void changed(Key key, long origin) {
    if (watchers.isEmpty() || !state.self().equals(state.writeCoordinator(key.slot()))) {
      return;
    }
    List<NodeId> holders = state.replicas(key.slot());
    long now = peers.nanoTime();
    watchers.forEach((node, watcher) -> {
      if (watcher.untilNanos() - now <= 0) {
        watchers.remove(node, watcher);
      } else if (!holders.contains(node)) {
        watcher.outbox().add(key.bytes());
      }
    });
  }

  // As a watcher.

  /** Another node reports changed keys. */
  public void heard(List<byte[]> keys) {
    keys.forEach(key -> clientsHere.changed(new Key(0, key), 0));
  }

  /**
   * Registers this node as a watcher when a client enables caching.
   *
   * @param done runs when this node is registered with all live nodes
   */
  public void begin(Runnable done) {
    watch(peers.haveNoOtherKeys(replicas) ? List.of() : state.live(peers.inRing()), done);
  }

  private void watch(List<NodeId> nodes, Runnable done) {
    Answers.<Long>gather(
        nodes,
        (node, one) ->
            peers.ask(
                node,
                new ForwardRequest.Watch(state.self()),
                ForwardReplyCodec::decodeNumber,
                Completions.of(
                    continues -> {
                      answered(node, continues == 1);
                      one.success(continues);
                    },
                    cause -> {
                      answered(node, false);
                      one.failure(cause);
                    })),
        _ -> done.run());
  }

  private void answered(NodeId node, boolean continues) {
    boolean missed;
    synchronized (this) {
      missed = !notifiers.add(node) && !continues;
    }
    if (missed) {
      forgetAll.run();
    }
  }

  /**
   * Renews the registrations, and notices what may have been missed; called several times a second.
   */
  public void tick() {
    List<NodeId> live = state.live(peers.inRing());
    if (!clientsHere.isListening()) {
      synchronized (this) {
        notifiers.clear();
        liveBefore = live;
        wasCatchingUp = !state.isCaughtUp(state.self());
      }
      return;
    }
    boolean watches = !peers.haveNoOtherKeys(replicas);

    boolean missed;
    boolean renews;
    synchronized (this) {
      boolean isCatchingUp = !state.isCaughtUp(state.self());
      boolean isNewRing = epoch != state.epoch();
      boolean lostNotifier = notifiers.retainAll(live) || !live.containsAll(liveBefore);
      liveBefore = live;
      missed = (wasCatchingUp && !isCatchingUp) || (isNewRing && epoch >= 0) || lostNotifier;
      wasCatchingUp = isCatchingUp;
      epoch = state.epoch();
      long now = peers.nanoTime();
      renews = watches && (now - renewedNanos > RENEW_NANOS || !notifiers.containsAll(live));
      if (renews) {
        renewedNanos = now;
      }
    }
    if (missed) {
      forgetAll.run();
    }
    if (renews) {
      watch(live, () -> {});
    }
  }

  public void addHandlers(RequestHandlers table) {
    table
        .number(ForwardRequest.Watch.class, m -> watched(m.watcher()) ? 1 : 0)
        .notice(ForwardRequest.Changed.class, m -> heard(m.keys()));
  }
}
