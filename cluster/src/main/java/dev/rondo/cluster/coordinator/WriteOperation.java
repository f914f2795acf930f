package dev.rondo.cluster.coordinator;

import dev.rondo.cluster.AllOf;
import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.Placement;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.peer.SlotLeases;
import dev.rondo.cluster.peer.SlotLeases.Lease;
import dev.rondo.cluster.quorum.Quorum;
import dev.rondo.cluster.quorum.Requirement;
import dev.rondo.cluster.replication.Batches;
import dev.rondo.cluster.replication.Destination;
import dev.rondo.cluster.replication.Outgoing;
import dev.rondo.cluster.replication.UnconfirmedKeys;
import dev.rondo.cluster.replication.WriteRecord;
import dev.rondo.cluster.replication.Written;
import dev.rondo.cluster.transport.KeyedRow;
import dev.rondo.cluster.transport.Message;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.EntryDeltaCodec;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the record of a write to its replicas, and completes when W of them have it. For an
 * unreachable replica, a fallback node of its data centre takes the write with a hint; if there is
 * none, this node keeps the hint. So every replica receives the write in the end.
 *
 * <p>The answer of a fallback node counts only when too few replicas can be reached, because a
 * later quorum might not include that node. A lease shows that a majority could be reached a moment
 * ago, so a write under a lease waits for suspected replicas first.
 */
final class WriteOperation implements Outgoing {
  /**
   * A record, and those of its rows that have one placement. Each replica receives the whole
   * record; fallback nodes and hints take the rows one by one.
   */
  record Part(WriteRecord record, List<KeyedRow> rows) {
    static Part all(WriteRecord record) {
      return new Part(record, record.rows());
    }

    boolean hasDelta() {
      return rows.stream().anyMatch(row -> EntryDeltaCodec.isDelta(row.bytes()));
    }
  }

  /**
   * What is sent, and how.
   *
   * @param slot one of those of the rows
   * @param placement the nodes that must receive it
   * @param epoch of the ring with that placement
   * @param lease under which it was made; null without one
   * @param isOfClient false for a write at a LOCAL level, which no lease concerns
   * @param isSloppy whether fallback nodes are used
   */
  record Request(
      Part part,
      int slot,
      Placement placement,
      long epoch,
      Requirement requirement,
      @Nullable Lease lease,
      boolean isOfClient,
      boolean isSloppy,
      long deadlineNanos) {}

  /** The pause before a replica that refused a valid lease, or was suspected, is asked again. */
  private static final long REFUSED_MILLIS = 20;

  /** So long before its deadline a write under a lease lets fallback nodes count. */
  private static final long FALLBACK_MILLIS = 500;

  private final Replication node;
  private final ClusterState state;
  private final Requests requests;
  private final Request request;
  private final Placement placement;
  private final Quorum quorum;
  private final Completion<Boolean> done;
  private final UnconfirmedKeys.OpenWrite open;
  private final PendingWrites.PendingWrite delivery;

  // Guarded by this. The lists are replaced, because they nearly always stay empty.

  /** The nodes that were asked and are no replicas. */
  private List<NodeId> asked = List.of();

  /** The unreachable replicas for which a fallback node has it. */
  private List<NodeId> kept = List.of();

  /** The replicas that have refused the lease for good. */
  private List<NodeId> refused = List.of();

  /** How many replicas have the version themselves. */
  private int written;

  private int outstanding;
  private boolean isConfirmed;
  private boolean finished;
  private boolean hasSucceeded;

  /** Whether a node that has not answered yet may hold the slot's lease. */
  private boolean awaitsHolder;

  private boolean holderHasIt;

  /**
   * @param done receives true when the requirement is met, else a failure of kind TIMEOUT
   * @param open is notified when a majority of the replicas has the version
   * @param delivery ends when each replica has the version, or a hint is kept for it
   */
  WriteOperation(
      Replication node,
      Request request,
      Completion<Boolean> done,
      UnconfirmedKeys.OpenWrite open,
      PendingWrites.PendingWrite delivery) {
    this.node = node;
    this.state = node.state;
    this.requests = node.requests;
    this.request = request;
    this.placement = request.placement();
    this.quorum = new Quorum(request.requirement());
    this.done = done;
    this.open = open;
    this.delivery = delivery;
  }

  @Override
  public WriteRecord record() {
    return request.part().record();
  }

  @Override
  public long leaseNumber() {
    Lease lease = request.lease();
    if (lease != null) {
      return lease.number();
    }
    return request.isOfClient() ? Message.Write.WITHOUT_LEASE : Message.Write.NO_CLIENT;
  }

  @Override
  public long epoch() {
    return request.epoch();
  }

  @Override
  public long deadlineNanos() {
    return request.deadlineNanos();
  }

  /** Starts; this node has made the version, and has committed it. */
  void start(Batches batches) {
    synchronized (this) {
      outstanding = 1; // this method, so that the operation does not end before all are asked
      hasIt(state.self());
    }
    for (NodeId replica : placement.replicas()) {
      bringTo(replica, batches);
    }
    for (NodeId other : placement.others()) {
      if (!placement.replicas().contains(other)) {
        bringTo(other, batches);
      }
    }
    ended();
  }

  /** Ends instead of starting, because this node could not commit the version. */
  void giveUp() {
    open.end(false);
    delivery.end();
    done.failure(ClusterException.timeout("the disk has failed; the write may have been applied"));
  }

  private void hasIt(NodeId replica) {
    quorum.answered(replica, state);
    written += placement.replicas().contains(replica) ? 1 : 0;
  }

  private void bringTo(NodeId replica, Batches batches) {
    if (replica.equals(state.self())) {
      return;
    }
    if (state.isLive(replica)) {
      asking(replica);
      batches.add(replica, this);
    } else {
      writeToFallback(replica);
      if (request.lease() != null && !canReachReplicas()) {
        synchronized (this) {
          outstanding++;
        }
        awaitReturn(replica);
      }
    }
  }

  private synchronized void asking(NodeId other) {
    outstanding++;
    if (!placement.replicas().contains(other)) {
      asked = with(asked, other);
    }
  }

  private static List<NodeId> with(List<NodeId> nodes, NodeId more) {
    return Stream.concat(nodes.stream(), Stream.of(more)).distinct().toList();
  }

  private void sendAlone(NodeId replica, long leaseNumber) {
    Destination to = new Destination(replica, null, leaseNumber, request.deadlineNanos());
    node.client.write(to, record(), result -> answered(replica, result));
  }

  /** A fallback node has no copy, so it needs whole entries. */
  private void sendToFallback(NodeId fallback, NodeId replica) {
    Destination to = new Destination(fallback, replica, leaseNumber(), request.deadlineNanos());
    AllOf.each(
        request.part().rows(),
        (row, sent) -> {
          if (EntryDeltaCodec.isDelta(row.bytes())) {
            node.client.writeOwn(to, row.key(), Written.to(sent));
          } else {
            node.client.write(to, WriteRecord.of(row), Written.to(sent));
          }
        },
        Completions.of(all -> keptFor(replica, true), cause -> keptFor(replica, false)));
  }

  @Override
  public void answered(NodeId replica, Written result) {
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
        quorum.answered(replica, state);
      }
      isNeeded = !isLeftOut && !finished && !quorum.isReached();
      leftMillis = kept.isEmpty() ? 2 * REFUSED_MILLIS : FALLBACK_MILLIS;
    }
    if (!isNeeded
        || request.lease() == null
        || requests.deadlineIn(leftMillis) - request.deadlineNanos() >= 0) {
      ended();
    } else if (state.isLive(replica)) {
      asking(replica);
      sendAlone(replica, leaseNumber());
      ended();
    } else {
      requests.later(REFUSED_MILLIS, () -> awaitReturn(replica));
    }
  }

  /** Whether the slot stays where it was, and the node was to get it by a cancelled plan. */
  private boolean isLeftOut(NodeId other) {
    Placement now = state.placement(request.slot());
    return !now.contains(other) && now.replicas().equals(placement.replicas());
  }

  /** Sends the write under the renewed lease, if this node held it all the time. */
  private void sendAgain(NodeId replica) {
    Lease made = request.lease();
    Lease held = made == null ? null : renewed(made);
    if (held != null && requests.deadlineIn(0) - request.deadlineNanos() < 0) {
      sendAlone(replica, held.number());
    } else {
      synchronized (this) {
        refused = with(refused, replica);
      }
      ended();
    }
  }

  /** The oldest of the present leases of all slots; null unless each was held all the time. */
  private @Nullable Lease renewed(Lease made) {
    Lease oldest = node.leases.renewed(request.slot(), made);
    for (KeyedRow row : request.part().rows()) {
      Lease held = node.leases.renewed(row.key().slot(), made);
      if (held == null || oldest == null) {
        return null;
      }
      oldest = held.number() < oldest.number() ? held : oldest;
    }
    return oldest;
  }

  /** A fallback node has answered for a replica. */
  private void keptFor(NodeId replica, boolean isKept) {
    if (isKept) {
      synchronized (this) {
        kept = with(kept, replica);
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
    NodeId fallback =
        request.isSloppy() && isReplica && !keepsHintItself() ? nextFallback(replica) : null;
    if (fallback != null) {
      sendToFallback(fallback, replica);
    } else if (!replica.equals(state.self()) && keepHints(replica)) {
      if (!isReplica && placement.othersTakeHints()) {
        synchronized (this) {
          quorum.answered(replica, state);
        }
      }
    }
  }

  /**
   * Returns false if a hint was dropped; anti-entropy then repairs the replica. A node that is no
   * replica needs the whole entry for a hint, and does not have a large collection that it has
   * copied.
   */
  private boolean keepHints(NodeId replica) {
    boolean isHere = placement.contains(state.self());
    boolean areKept = true;
    for (KeyedRow row : request.part().rows()) {
      areKept &=
          (isHere || !EntryDeltaCodec.isDelta(row.bytes()))
              && node.hints.add(replica, row.key(), isHere ? null : row.bytes());
    }
    return areKept;
  }

  /**
   * Whether this node may keep the hint itself: a fallback node would need the whole collection
   * with each write. Nothing is lost as long as enough replicas are live.
   */
  private boolean keepsHintItself() {
    return request.part().hasDelta()
        && state.live(placement.replicas()).size() >= request.requirement().total();
  }

  private synchronized @Nullable NodeId nextFallback(NodeId replica) {
    if (finished) {
      return null;
    }
    String dataCentre = state.dataCentreOf(replica);
    for (NodeId next : state.fallbacks(request.slot())) {
      if (!next.equals(state.self())
          && state.isLive(next)
          && state.dataCentreOf(next).equals(dataCentre)
          && !placement.replicas().contains(next)
          && !asked.contains(next)) {
        asking(next);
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
        kept.forEach(replica -> quorum.answered(replica, state));
        kept = List.of();
      }
      isNewlyConfirmed = !isConfirmed && written > placement.replicas().size() / 2;
      isConfirmed |= isNewlyConfirmed;
      reached = !finished && quorum.isReached() && !isSuperseded();
      waits = reached && awaitsHolder;
      isDecided = !finished && (isLast || (reached && !awaitsHolder));
      finished |= isDecided;
      hasSucceeded |= isDecided && reached;
      // without a majority, the new holder may have gone on without it
      missing = isLast && hasSucceeded && isConfirmed ? refused : List.of();
    }
    if (isNewlyConfirmed || (isLast && !isConfirmed)) {
      open.end(isNewlyConfirmed);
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
    if (lease == null) {
      return false;
    }
    for (KeyedRow row : request.part().rows()) {
      if (node.leases.isSuperseded(row.key().slot(), state.self(), lease.number())) {
        return true;
      }
    }
    return false;
  }

  /** Whether the replicas that can be reached are enough without fallback nodes. */
  private boolean canReachReplicas() {
    Quorum possible = new Quorum(request.requirement());
    state.live(placement.replicas()).forEach(replica -> possible.answered(replica, state));
    state.live(placement.others()).forEach(other -> possible.answered(other, state));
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
