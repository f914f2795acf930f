package dev.rondo.cluster.request.coordinator;

import dev.rondo.cluster.Invariants;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.StateMachine;
import dev.rondo.cluster.data.replication.ReplicaAck;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.Placement;
import dev.rondo.cluster.request.quorum.Quorum;
import dev.rondo.cluster.request.quorum.Requirement;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides where the writes of a {@link WriteGroup} are sent, and how they are answered. Several
 * writes share one object only as long as all nodes are live and simply confirm.
 *
 * <p>For an unreachable replica, a fallback node of its data centre takes the write with a hint; if
 * there is none, this node keeps the hint. So every replica receives the write eventually.
 *
 * <p>The answer of a fallback node counts only when too few replicas are live, because a later
 * quorum might not include that node. A lease shows that a majority could be reached a moment ago,
 * so a write under a lease waits for suspected replicas first.
 */
final class WriteProgress extends StateMachine<WriteProgress.Actions> {
  /** The pause before a replica that refused a valid lease, or was suspected, is asked again. */
  static final long PAUSE_MILLIS = 20;

  /**
   * A leased write waits for suspected replicas until this long before its deadline. Then fallback
   * nodes count.
   */
  private static final long FALLBACK_MILLIS = 500;

  /** The outcome of the writes for their clients. Delivery continues after the clients' replies. */
  enum Phase {
    WAITING,
    ACKNOWLEDGED,
    REWRITTEN,
    FAILED
  }

  /** The state of another node that must receive the writes. */
  enum Copy {
    SENT,
    /**
     * The node has refused the lease. After a pause, the write is resent under the renewed lease.
     */
    REFUSING,
    /**
     * The node did not answer. After a pause, the write is resent if the node is live and needed.
     */
    AWAITED,
    CONFIRMED,
    /** The node has refused the lease permanently. */
    REFUSED,
    /** A fallback node or a hint is responsible for delivering the write to the node. */
    HANDED_OFF
  }

  /** The current facts about the writes. Most methods are called only for a group of one write. */
  interface Facts {
    int writes();

    /**
     * Whether this node, as a replica, has granted a slot of a leased write to another node since
     * the write was applied.
     */
    boolean hasGrantedAway(int write);

    int slot();

    boolean hasLease();

    /** Whether the write has a ballot. */
    boolean isLeased();

    long leaseNumber();

    boolean hasDelta();

    boolean allowsFallbacks();

    boolean hasMillisLeft(long millis);

    /** The number of the current lease; empty unless this node has held it without interruption. */
    OptionalLong renewedLease();
  }

  interface Actions {
    /** Sends the write to a node. The result arrives at {@link #answered}. */
    void send(NodeId node, long leaseNumber);

    /** Sends the write to a fallback node. The result arrives at {@link #fallbackAnswered}. */
    void sendToFallback(NodeId fallback, NodeId replica);

    /** Stores a hint for a node. The result arrives at {@link #hinted}. */
    void keepHint(NodeId node);

    /** Starts a pause for a node, and calls {@link #pauseEnded} after it. */
    void pause(NodeId node);

    /** Notifies the readers that wait for the writes. */
    void close(boolean hasMajority);

    /**
     * Answers the clients.
     *
     * @param superseded the positions of the writes that fail instead
     */
    void acknowledge(List<Integer> superseded);

    /** Writes the elements again as a weak write; see {@link WeakRewrite}. */
    void rewrite();

    void fail(String reason);

    /** Reports that each node has the versions or a hint is stored for it. No event follows. */
    void delivered();
  }

  private final ClusterState state;
  private final Placement placement;
  private final Requirement requirement;
  private final Facts facts;

  /** The nodes of the placement except this one, and the state of each. */
  private final List<NodeId> targets;

  private final Copy[] copies;

  private final boolean[] counted;
  private Phase phase = Phase.WAITING;
  private Quorum quorum;

  /** How many replicas have the versions themselves. */
  private int written;

  /** How many fallback nodes and hints have not answered yet. */
  private int openHandOffs;

  private boolean isClosed;

  // These lists are immutable and replaced on a change, because they nearly always stay empty.

  /** The nodes other than replicas to which the write was sent. */
  private List<NodeId> asked = List.of();

  /** The replicas whose fallback node has the write but does not count for the quorum yet. */
  private List<NodeId> kept = List.of();

  private List<Integer> superseded = List.of();

  WriteProgress(ClusterState state, Placement placement, Requirement requirement, Facts facts) {
    this.state = state;
    this.placement = placement;
    this.requirement = requirement;
    this.facts = facts;
    this.targets = placement.without(state.self());
    this.copies = new Copy[targets.size()];
    this.counted = new boolean[targets.size() + 1];
    this.quorum = new Quorum(requirement);
  }

  /**
   * Copies the state of a group that is being split, for one of its writes. The group has received
   * only plain confirmations.
   */
  void continueFrom(WriteProgress group, int write) {
    System.arraycopy(group.copies, 0, copies, 0, copies.length);
    System.arraycopy(group.counted, 0, counted, 0, counted.length);
    phase = group.phase;
    quorum = group.quorum.copy();
    written = group.written;
    isClosed = group.isClosed;
    asked = group.asked;
    superseded = group.superseded.contains(write) ? List.of(0) : List.of();
  }

  List<NodeId> targets() {
    return targets;
  }

  Phase phase() {
    return phase;
  }

  Copy copyOf(NodeId node) {
    return copies[targets.indexOf(node)];
  }

  /**
   * Begins replication, after this node has committed the versions.
   *
   * @param live the targets to which the driver sends the versions
   */
  void started(List<NodeId> live) {
    if (placement.contains(state.self())) { // the slot may have moved during a pause
      countCopy(state.self());
    }
    live.forEach(this::noteSent);
    if (live.size() < targets.size()) {
      targets.stream().filter(node -> !live.contains(node)).forEach(this::startSuspected);
    }
    decide();
  }

  private void startSuspected(NodeId node) {
    handOff(node);
    if (facts.hasLease() && !canReachReplicas()) {
      awaitReturn(node);
    } else {
      set(node, Copy.HANDED_OFF);
    }
  }

  void answered(NodeId node, ReplicaAck result) {
    switch (result) {
      case OK -> {
        set(node, Copy.CONFIRMED);
        countCopy(node);
      }
      // Another node holds the lease, or the replica only voted for one that did not get it. In the
      // first case a write that fails leaves no hint: the new leaseholder decides its outcome.
      case SUPERSEDED -> pause(node, Copy.REFUSING);
      case INTERRUPTED, FAILED -> failed(node, result);
    }
    decide();
  }

  private void failed(NodeId node, ReplicaAck result) {
    handOff(node);
    if (!state.isLive(node)) {
      awaitReturn(node);
    } else if (!isReplica(node) || (result == ReplicaAck.INTERRUPTED && facts.hasLease())) {
      // A node that is no replica may know before this node that the plan is cancelled. A
      // connection may be closed for a suspicion that has ended, or fail with its relay.
      pause(node, Copy.AWAITED);
    } else {
      set(node, Copy.HANDED_OFF);
    }
  }

  void pauseEnded(NodeId node) {
    if (copyOf(node) == Copy.AWAITED) {
      awaitReturn(node);
    } else {
      OptionalLong renewed = facts.renewedLease();
      if (renewed.isPresent() && facts.hasMillisLeft(0)) {
        send(node, renewed.getAsLong());
      } else {
        set(node, Copy.REFUSED);
      }
    }
    decide();
  }

  void fallbackAnswered(NodeId replica, boolean isKept) {
    openHandOffs--;
    if (isKept) {
      kept = with(kept, replica);
    } else {
      handOff(replica);
    }
    decide();
  }

  void hinted(NodeId node, boolean isKept) {
    openHandOffs--;
    if (isKept && !isReplica(node) && placement.othersTakeHints()) {
      count(node);
    }
    decide();
  }

  /**
   * Waits or resends if the quorum still needs a node that did not answer, and otherwise gives up
   * on it. Waiting pays, because a busy machine is suspected more often than it fails.
   */
  private void awaitReturn(NodeId node) {
    if (isLeftOut(node)) {
      count(node);
      set(node, Copy.HANDED_OFF);
    } else if (phase != Phase.WAITING
        || quorum.isReached()
        || !facts.hasLease()
        || !facts.hasMillisLeft(kept.isEmpty() ? 2 * PAUSE_MILLIS : FALLBACK_MILLIS)) {
      set(node, Copy.HANDED_OFF);
    } else if (state.isLive(node)) {
      send(node, facts.leaseNumber());
    } else {
      pause(node, Copy.AWAITED);
    }
  }

  /** Whether the node was a target only because of a ring change that has since been cancelled. */
  private boolean isLeftOut(NodeId node) {
    Placement now = state.placement(facts.slot());
    return !now.contains(node) && now.replicas().equals(placement.replicas());
  }

  /**
   * Sends the write to a fallback node in place of a node, or stores a hint here if there is none.
   */
  private void handOff(NodeId node) {
    openHandOffs++;
    NodeId fallback = mayUseFallback(node) ? nextFallback(node) : null;
    if (fallback == null) {
      act(driver -> driver.keepHint(node));
    } else {
      asked = with(asked, fallback);
      act(driver -> driver.sendToFallback(fallback, node));
    }
  }

  /**
   * Whether a fallback node may take the write. A delta avoids fallback nodes while enough replicas
   * are live: a fallback node would need the whole collection with each write, and a local hint
   * then loses nothing.
   */
  private boolean mayUseFallback(NodeId node) {
    return phase == Phase.WAITING
        && facts.allowsFallbacks()
        && isReplica(node)
        && !(facts.hasDelta() && state.live(placement.replicas()).size() >= requirement.total());
  }

  private @Nullable NodeId nextFallback(NodeId replica) {
    String dataCentre = state.dataCentreOf(replica);
    for (NodeId next : state.fallbacks(facts.slot())) {
      if (!next.equals(state.self())
          && state.isLive(next)
          && state.dataCentreOf(next).equals(dataCentre)
          && !isReplica(next)
          && !asked.contains(next)) {
        return next;
      }
    }
    return null;
  }

  /**
   * Checks whether the writes can be answered and whether delivery is complete. Every event ends
   * with this call.
   */
  private void decide() {
    boolean isIdle = isIdle();
    boolean hasMajority = written > placement.replicas().size() / 2;
    boolean usesFallbacks = !kept.isEmpty() && (isIdle || !facts.hasLease()) && !canReachReplicas();
    if (usesFallbacks) {
      kept.forEach(this::count);
      kept = List.of();
    }
    if (!isClosed && (hasMajority || isIdle)) {
      isClosed = true;
      act(hasMajority ? driver -> driver.close(true) : driver -> driver.close(false));
    }
    boolean decides = phase == Phase.WAITING && (quorum.isReached() || isIdle);
    if (decides) {
      conclude(usesFallbacks && !hasMajority);
    }
    // without a majority, the new leaseholder may have continued without the write
    if (isIdle && hasMajority && phase == Phase.ACKNOWLEDGED && superseded.isEmpty()) {
      handOffRefused();
    }
    if (isIdle && openHandOffs == 0) {
      act(Actions::delivered);
    }
    if (decides) {
      act(answer());
    }
  }

  /** Leaves the phase WAITING. Both halves of rule 2 of WRITES.md are here. */
  private void conclude(boolean restsOnFallbacks) {
    if (!quorum.isReached()) {
      phase = Phase.FAILED;
    } else if (restsOnFallbacks && facts.isLeased()) {
      // Rule 2: fallback nodes do not count for a leased write. It becomes a weak one, unless a
      // replica that has refused the lease knows of another leaseholder, which has a majority.
      phase = List.of(copies).contains(Copy.REFUSED) ? Phase.FAILED : Phase.REWRITTEN;
    } else if (facts.isLeased() && 2 * written <= placement.replicas().size()) {
      Invariants.violated(
          "a leased write of slot %d has reached its level with %d of %d replicas",
          facts.slot(), written, placement.replicas().size());
      phase = Phase.FAILED;
    } else {
      phase = Phase.ACKNOWLEDGED;
      for (int write = 0; write < facts.writes(); write++) {
        // Rule 2: this node's own copy does not count once it has granted the slot to another.
        if (facts.hasGrantedAway(write)) {
          superseded = with(superseded, write);
        }
      }
    }
  }

  private Consumer<Actions> answer() {
    if (phase == Phase.ACKNOWLEDGED) {
      List<Integer> lost = superseded;
      return driver -> driver.acknowledge(lost);
    }
    if (phase == Phase.REWRITTEN) {
      return Actions::rewrite;
    }
    String reason =
        quorum.isReached()
            ? AppliedWrite.NO_MAJORITY
            : quorum.missing() + " more replicas had to have the write; it may have been applied";
    return driver -> driver.fail(reason);
  }

  private void handOffRefused() {
    for (int i = 0; i < copies.length; i++) {
      if (copies[i] == Copy.REFUSED) {
        copies[i] = Copy.HANDED_OFF;
        handOff(targets.get(i));
      }
    }
  }

  /** Whether no further event is expected. */
  private boolean isIdle() {
    for (Copy copy : copies) {
      if (copy == Copy.SENT || copy == Copy.REFUSING || copy == Copy.AWAITED) {
        return false;
      }
    }
    return openHandOffs == 0;
  }

  /** Whether the replicas that can be reached are enough without fallback nodes. */
  private boolean canReachReplicas() {
    Quorum possible = new Quorum(requirement);
    state.live(placement.replicas()).forEach(replica -> possible.answered(replica, state));
    state.live(placement.others()).forEach(other -> possible.answered(other, state));
    return possible.isReached();
  }

  /**
   * Counts a node for the quorum at most once, whether by its own copy, a hint or a fallback node.
   */
  private void count(NodeId node) {
    int index = targets.indexOf(node) + 1; // 0 for this node
    if (!counted[index]) {
      counted[index] = true;
      quorum.answered(node, state);
    }
  }

  private void countCopy(NodeId node) {
    count(node);
    written += isReplica(node) ? 1 : 0;
  }

  private void send(NodeId node, long leaseNumber) {
    noteSent(node);
    act(driver -> driver.send(node, leaseNumber));
  }

  private void noteSent(NodeId node) {
    set(node, Copy.SENT);
    if (!isReplica(node)) {
      asked = with(asked, node);
    }
  }

  private void pause(NodeId node, Copy reason) {
    set(node, reason);
    act(driver -> driver.pause(node));
  }

  private void set(NodeId node, Copy copy) {
    copies[targets.indexOf(node)] = copy;
  }

  private boolean isReplica(NodeId node) {
    return placement.replicas().contains(node);
  }

  private static <T> List<T> with(List<T> some, T more) {
    return Stream.concat(some.stream(), Stream.of(more)).distinct().toList();
  }
}
