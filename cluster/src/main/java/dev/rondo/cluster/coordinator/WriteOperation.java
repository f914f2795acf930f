package dev.rondo.cluster.coordinator;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.Placement;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.peer.SlotLeases;
import dev.rondo.cluster.peer.SlotLeases.Lease;
import dev.rondo.cluster.quorum.Quorum;
import dev.rondo.cluster.quorum.Requirement;
import dev.rondo.cluster.replication.Destination;
import dev.rondo.cluster.replication.EncodedEntry;
import dev.rondo.cluster.replication.Hints;
import dev.rondo.cluster.replication.RowWriter;
import dev.rondo.cluster.replication.UnconfirmedKeys;
import dev.rondo.cluster.replication.Written;
import dev.rondo.cluster.transport.Message;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Sends one version of a key to its replicas, and completes when W of them have it. For an
 * unreachable replica, a fallback node of its data centre takes the write with a hint; if there is
 * none, this node keeps the hint. So every replica receives the write in the end.
 *
 * <p>The answer of a fallback node counts only when too few replicas can be reached, because a
 * later quorum might not include that node. A lease shows that a majority could be reached a moment
 * ago, so a write under a lease waits for suspected replicas first.
 */
final class WriteOperation {
  /**
   * One version of a key.
   *
   * @param placement the nodes that must receive it
   * @param lease under which it was made; null without one
   * @param isOfClient false for a write at a LOCAL level, which no lease concerns
   */
  record Request(
      Key key,
      EncodedEntry entry,
      Placement placement,
      @Nullable Lease lease,
      boolean isOfClient,
      long deadlineNanos) {
    /** As in {@link Message.Write}. */
    private long leaseNumber() {
      return WriteOperation.leaseNumber(lease, isOfClient);
    }
  }

  /** As in {@link Message.Write}. */
  static long leaseNumber(@Nullable Lease lease, boolean isOfClient) {
    if (lease != null) {
      return lease.number();
    }
    return isOfClient ? Message.Write.WITHOUT_LEASE : Message.Write.NO_CLIENT;
  }

  /** The pause before a replica that refused a valid lease, or was suspected, is asked again. */
  private static final long REFUSED_MILLIS = 20;

  /** So long before its deadline a write under a lease lets fallback nodes count. */
  private static final long FALLBACK_MILLIS = 500;

  private final RowWriter writer;
  private final ClusterState state;
  private final Requests requests;
  private final SlotLeases leases;
  private final Hints hints;
  private final boolean sloppy;
  private final Request request;
  private final Placement placement;
  private final Requirement requirement;
  private final Quorum quorum;
  private final Completion<Boolean> done;
  private final UnconfirmedKeys.OpenWrite open;
  private final PendingWrites.PendingWrite delivery;

  // Guarded by this.

  private final Set<NodeId> asked = new HashSet<>();

  /** The replicas that have the version themselves. */
  private final Set<NodeId> written = new HashSet<>();

  /** The unreachable replicas for which a fallback node has it. */
  private final Map<NodeId, String> kept = new HashMap<>();

  /** The replicas that have refused the lease for good. */
  private final List<NodeId> refused = new ArrayList<>();

  private int outstanding;
  private boolean isConfirmed;
  private boolean finished;
  private boolean hasSucceeded;

  /** Whether a node that has not answered yet may hold the slot's lease. */
  private boolean awaitsHolder;

  private boolean holderHasIt;

  /**
   * @param writer writes to the replicas; that of a transaction waits until it has all its rows
   * @param requirement made of the request's placement
   * @param done receives true when the requirement is met, else a failure of kind TIMEOUT
   * @param open is notified when a majority of the replicas has the version
   * @param delivery ends when each replica has the version, or a hint is kept for it
   */
  WriteOperation(
      RowWriter writer,
      ClusterState state,
      Requests requests,
      SlotLeases leases,
      Hints hints,
      boolean sloppy,
      Request request,
      Requirement requirement,
      Completion<Boolean> done,
      UnconfirmedKeys.OpenWrite open,
      PendingWrites.PendingWrite delivery) {
    this.writer = writer;
    this.state = state;
    this.requests = requests;
    this.leases = leases;
    this.hints = hints;
    this.sloppy = sloppy;
    this.request = request;
    this.placement = request.placement();
    this.requirement = requirement;
    this.quorum = new Quorum(requirement);
    this.done = done;
    this.open = open;
    this.delivery = delivery;
  }

  /** Starts; this node has made the version, and has it. */
  void start() {
    synchronized (this) {
      outstanding =
          1; // this method itself, so that the operation does not end before all are asked
      hasIt(state.self());
    }
    for (NodeId node : placement.replicas()) {
      bringTo(node);
    }
    for (NodeId node : placement.others()) {
      if (!placement.replicas().contains(node)) {
        bringTo(node);
      }
    }
    ended();
  }

  private void hasIt(NodeId node) {
    quorum.answered(node, state.dataCentreOf(node));
    if (placement.replicas().contains(node)) {
      written.add(node);
    }
  }

  private void bringTo(NodeId node) {
    if (node.equals(state.self())) {
      return;
    }
    if (state.isLive(node)) {
      send(node, null);
    } else {
      writeToFallback(node);
      if (request.lease() != null && !canReachReplicas()) {
        synchronized (this) {
          outstanding++;
        }
        awaitReturn(node);
      }
    }
  }

  private void send(NodeId node, @Nullable NodeId hintFor) {
    synchronized (this) {
      asked.add(node);
      outstanding++;
    }
    Destination to = new Destination(node, hintFor, request.leaseNumber(), request.deadlineNanos());
    if (hintFor == null) {
      writer.write(to, request.key(), request.entry(), result -> answered(node, result));
    } else if (request.entry().isDelta()) {
      writer.writeOwn(to, request.key(), result -> keptFor(hintFor, result));
    } else {
      writer.write(to, request.key(), request.entry(), result -> keptFor(hintFor, result));
    }
  }

  private void answered(NodeId replica, Written result) {
    if (result.isDone()) {
      synchronized (this) {
        if (result != Written.YES) {
          holderHasIt |= result == Written.BY_HOLDER;
          awaitsHolder = !holderHasIt;
        }
        hasIt(replica);
      }
      ended();
    } else if (result == Written.SUPERSEDED) {
      // Another node holds the lease, or the replica only voted for one that did not get it. In the
      // first case a write that fails leaves no hint: the new holder decides what becomes of it.
      requests.later(REFUSED_MILLIS, () -> sendAgain(replica));
    } else {
      writeToFallback(replica);
      if (!state.isLive(replica)) {
        awaitReturn(replica);
      } else if (placement.replicas().contains(replica)) {
        ended();
      } else {
        // it may know before this node that the plan is cancelled
        requests.later(REFUSED_MILLIS, () -> awaitReturn(replica));
      }
    }
  }

  /**
   * Sends the write again if a suspected replica returns in time and is still needed: a busy
   * machine is suspected more often than one fails.
   */
  private void awaitReturn(NodeId replica) {
    boolean isNeeded;
    long leftMillis;
    boolean isLeftOut = isLeftOut(replica);
    synchronized (this) {
      if (isLeftOut) {
        quorum.answered(replica, state.dataCentreOf(replica));
      }
      isNeeded = !isLeftOut && !finished && !quorum.isReached();
      leftMillis = kept.isEmpty() ? 2 * REFUSED_MILLIS : FALLBACK_MILLIS;
    }
    if (!isNeeded
        || request.lease() == null
        || requests.deadlineIn(leftMillis) - request.deadlineNanos() >= 0) {
      ended();
    } else if (state.isLive(replica)) {
      send(replica, null);
      ended();
    } else {
      requests.later(REFUSED_MILLIS, () -> awaitReturn(replica));
    }
  }

  /** Whether the slot stays where it was, and the node was to get it by a cancelled plan. */
  private boolean isLeftOut(NodeId node) {
    Placement now = state.placement(request.key().slot());
    return !now.contains(node) && now.replicas().equals(placement.replicas());
  }

  /** Sends the write under the renewed lease, if this node held it all the time. */
  private void sendAgain(NodeId replica) {
    Lease made = request.lease();
    Lease held = made == null ? null : leases.renewed(request.key().slot(), made);
    if (held != null && requests.deadlineIn(0) - request.deadlineNanos() < 0) {
      Destination to = new Destination(replica, null, held.number(), request.deadlineNanos());
      writer.write(to, request.key(), request.entry(), result -> answered(replica, result));
    } else {
      synchronized (this) {
        refused.add(replica);
      }
      ended();
    }
  }

  /** A fallback node has answered for a replica. */
  private void keptFor(NodeId replica, Written result) {
    if (result.isDone()) {
      synchronized (this) {
        kept.put(replica, state.dataCentreOf(replica));
      }
    } else {
      writeToFallback(replica);
    }
    ended();
  }

  /**
   * Sends the write to a fallback node, which keeps it for a replica; keeps a hint here if there is
   * none.
   */
  private void writeToFallback(NodeId replica) {
    boolean isReplica = placement.replicas().contains(replica);
    NodeId fallback = sloppy && isReplica && !keepsHintItself() ? nextFallback(replica) : null;
    if (fallback != null) {
      send(fallback, replica);
    } else if (!replica.equals(state.self()) && hasWholeEntry()) {
      // a dropped hint is counted where it is dropped, and anti-entropy repairs the replica
      boolean kept =
          hints.add(
              replica,
              request.key(),
              placement.contains(state.self()) ? null : request.entry().bytes());
      if (kept && !isReplica && placement.othersTakeHints()) {
        synchronized (this) {
          quorum.answered(replica, state.dataCentreOf(replica));
        }
      }
    }
  }

  /**
   * Whether this node may keep the hint itself: a fallback node would need the whole collection
   * with each write. Nothing is lost as long as enough replicas are live.
   */
  private boolean keepsHintItself() {
    return request.entry().isDelta()
        && state.live(placement.replicas()).size() >= requirement.total();
  }

  /**
   * A hint needs it. A node that is no replica does not have the large collection that it has
   * copied.
   */
  private boolean hasWholeEntry() {
    return placement.contains(state.self()) || !request.entry().isDelta();
  }

  private synchronized @Nullable NodeId nextFallback(NodeId replica) {
    if (finished) {
      return null;
    }
    String dataCentre = state.dataCentreOf(replica);
    for (NodeId next : state.fallbacks(request.key().slot())) {
      if (!next.equals(state.self())
          && state.isLive(next)
          && state.dataCentreOf(next).equals(dataCentre)
          && asked.add(next)) {
        return next;
      }
    }
    return null;
  }

  /** One of the requests has ended: completes if that decides the result. */
  private void ended() {
    boolean isLast;
    boolean isDecided;
    boolean reached;
    boolean isNewlyConfirmed;
    boolean waits;
    List<NodeId> missing;
    synchronized (this) {
      outstanding--;
      isLast = outstanding == 0;
      if (!kept.isEmpty() && (isLast || (request.lease() == null && !canReachReplicas()))) {
        kept.forEach(quorum::answered);
        kept.clear();
      }
      isNewlyConfirmed = !isConfirmed && written.size() > placement.replicas().size() / 2;
      isConfirmed |= isNewlyConfirmed;
      reached = quorum.isReached() && !isSuperseded();
      waits = reached && awaitsHolder;
      isDecided = !finished && (isLast || (reached && !awaitsHolder));
      finished |= isDecided;
      hasSucceeded |= isDecided && reached;
      // without a majority, the new holder may have gone on without it
      missing = isLast && hasSucceeded && isConfirmed ? List.copyOf(refused) : List.of();
    }
    if (isNewlyConfirmed) {
      open.reached();
      open.end();
    } else if (isLast && !isConfirmed) {
      open.end();
    }
    missing.forEach(this::writeToFallback); // the write has ended, so this keeps hints
    if (isLast) {
      delivery.end();
    }
    if (isDecided && waits) {
      // the holder does not answer: it must not serve reads any more when the client continues
      boolean hasTime =
          requests.deadlineIn(SlotLeases.LONGEST_MILLIS) - request.deadlineNanos() < 0;
      requests.later(hasTime ? SlotLeases.LONGEST_MILLIS : 0, () -> complete(hasTime));
    } else if (isDecided) {
      complete(reached);
    }
  }

  /**
   * Whether this node, as a replica, has granted the lease to another node since. The new holder
   * may rely on that, so this node's own copy does not count any more.
   */
  private boolean isSuperseded() {
    Lease lease = request.lease();
    return lease != null && leases.isSuperseded(request.key().slot(), state.self(), lease.number());
  }

  /** Whether the replicas that can be reached are enough without fallback nodes. */
  private boolean canReachReplicas() {
    Quorum possible = new Quorum(requirement);
    for (NodeId node : state.live(placement.replicas())) {
      possible.answered(node, state.dataCentreOf(node));
    }
    for (NodeId node : state.live(placement.others())) {
      possible.answered(node, state.dataCentreOf(node));
    }
    return possible.isReached();
  }

  private void complete(boolean reached) {
    if (reached) {
      done.success(true);
    } else {
      String reason =
          quorum.isReached()
              ? "another node took over the write's slot"
              : quorum.missing() + " more replicas had to have the write";
      done.failure(ClusterException.timeout(reason + "; it may have been applied"));
    }
  }
}
