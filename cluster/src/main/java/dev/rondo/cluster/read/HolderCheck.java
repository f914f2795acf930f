package dev.rondo.cluster.read;

import dev.rondo.cluster.AllOf;
import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.SlotLeases;
import dev.rondo.cluster.replica.Actors;
import dev.rondo.cluster.replication.ReplicaClient;
import dev.rondo.cluster.transport.Message;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.version.VectorClock;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a failed write of a former lease holder from a reader until the present holder has it.
 *
 * <p>Such a write can reach a majority late, by a hint or a repair. The present holder would not
 * notice, and go on to read and write without it. So each replica names the holder in its answer. A
 * version is a result only if every named holder has made its contents, or has answered with it.
 * Otherwise the read is repeated with these holders, until they answer or their leases have ended.
 * An expired version always needs their answer, because they may have renewed it.
 *
 * <p>One object serves all attempts of a read. Thread-safe.
 */
final class HolderCheck {
  /** A holder may not have the version. */
  static final class UnseenException extends ClusterException {
    private static final long serialVersionUID = 1L;

    UnseenException() {
      super(Kind.UNAVAILABLE, "the holder of the slot's lease did not answer");
    }
  }

  private final ClusterState state;
  private final SlotLeases leases;
  private final ReplicaClient client;
  private final Reads.Request request;

  // Guarded by this.
  private final Set<NodeId> named = new HashSet<>();
  private final Map<NodeId, VectorClock> answers = new HashMap<>();

  /** What earlier attempts have sent to replicas. A flushed or purged entry is not stored. */
  private final Map<NodeId, VectorClock> repaired = new HashMap<>();

  private boolean isOwnCopyUnreadable;

  /** Whether an answer of this attempt has expired. */
  private boolean hasExpired;

  HolderCheck(ClusterState state, SlotLeases leases, ReplicaClient client, Reads.Request request) {
    this.state = state;
    this.leases = leases;
    this.client = client;
    this.request = request;
  }

  /**
   * Begins an attempt. Moves the holders that the last one has found to the front, behind this
   * node.
   */
  synchronized void begin(List<NodeId> candidates) {
    if (!named.isEmpty()) {
      NodeId own = candidates.get(0).equals(state.self()) ? state.self() : null;
      candidates.sort(Comparator.comparing(node -> !node.equals(own) && !named.contains(node)));
    }
    named.clear();
    answers.clear();
    hasExpired = false;
  }

  /** Another replica has granted the lease to a node. */
  synchronized void named(NodeId holder) {
    named.add(holder);
  }

  void answered(NodeId node, @Nullable Entry stored) {
    VectorClock version = Entry.clockOf(stored);
    boolean isExpired = stored != null && stored.isExpired(client.local().nowMillis());
    if (node.equals(state.self())) {
      noteOwnGrant(stored);
    }
    synchronized (this) {
      hasExpired |= isExpired;
      answers.put(node, repaired.getOrDefault(node, VectorClock.EMPTY).merge(version));
    }
  }

  private void noteOwnGrant(@Nullable Entry shown) {
    NodeId holder = leases.holderForReader(request.slot(), shown);
    if (holder != null) {
      named(holder);
    }
  }

  /** A holder that cannot read its copy answers no client from it. */
  synchronized void failed(NodeId node) {
    isOwnCopyUnreadable |= node.equals(state.self());
  }

  /** Whether a version on which a majority agrees may be the result. */
  boolean allows(@Nullable Entry version) {
    if (version == null || version.clock().latest() == 0 || !isNeeded()) {
      return true;
    }
    boolean holdsLease = holdsLease();
    synchronized (this) {
      return holdsLease
          ? has(state.self(), version)
          : named.stream().allMatch(node -> has(node, version));
    }
  }

  private boolean isNeeded() {
    return state.isAnsweredByHolder(request.level(), state.replicas(request.slot()));
  }

  private boolean holdsLease() {
    return leases.held(request.slot()) != null;
  }

  private boolean has(NodeId holder, Entry version) {
    return (!hasExpired && Actors.of(holder).madeContents(version, state.replicas(request.slot())))
        || answers.getOrDefault(holder, VectorClock.EMPTY).covers(version.clock())
        || (isOwnCopyUnreadable && holder.equals(state.self()));
  }

  /**
   * As {@link #allows}, for a version that has reached a majority only by a repair of the replicas
   * that answered. They are asked again, because a node may have taken over before the repair
   * arrived.
   *
   * @param done fails with an {@link UnseenException} if the version is not allowed
   */
  void confirmRepaired(@Nullable Entry version, Completion<Boolean> done) {
    List<NodeId> replicas;
    synchronized (this) {
      replicas = answers.keySet().stream().sorted().toList();
      replicas.forEach(node -> repaired.merge(node, Entry.clockOf(version), VectorClock::merge));
    }
    Runnable decide =
        () -> {
          if (allows(version)) {
            done.success(true);
          } else {
            done.failure(new UnseenException());
          }
        };
    if (isNeeded() && !holdsLease() && allows(version)) {
      AllOf.each(
          replicas,
          (node, asked) -> askForHolder(node, version, asked),
          Completions.then(done, all -> decide.run()));
    } else {
      decide.run();
    }
  }

  private void askForHolder(NodeId node, @Nullable Entry version, Completion<Boolean> done) {
    if (node.equals(state.self())) {
      noteOwnGrant(version);
      done.success(true);
    } else {
      client.read(
          node,
          request.key(),
          Message.ReadKind.VERSION,
          request.deadlineNanos(),
          () -> {},
          this::named,
          Completions.map(done, stored -> true));
    }
  }
}
