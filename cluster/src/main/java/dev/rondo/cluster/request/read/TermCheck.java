package dev.rondo.cluster.request.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.AllOf;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.data.replication.ReplicaClient;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.version.RowVersion;
import dev.rondo.storage.version.VectorClock;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a node without the lease may return the version that a majority has. Each of
 * these replicas names the last term that it granted. If none is later than the version's ballot,
 * every later leaseholder will build on that version. Otherwise only the leaseholder can answer.
 * The same holds while a batch may have locked the key, for an expired entry, because the
 * leaseholder may be renewing it, and for an entry that has a write intent.
 *
 * <p>One object serves all attempts of a read. Thread-safe.
 */
final class TermCheck {
  /** Which results are checked. */
  enum Scope {
    /** No result is checked, as in Dynamo. */
    NONE,
    /** Only results with a write intent are checked, because the key has a single replica. */
    WITH_INTENT,

    /**
     * Only leased versions are checked, because the level also promises weak writes that the
     * leaseholder may not have.
     */
    LEASED,
    ALL,
    /**
     * All replicas of both rings are read. If they agree, no node has a higher ballot, so no term
     * is needed.
     */
    UNANIMOUS
  }

  /** Only the leaseholder can answer. */
  static final class UncertainException extends ClusterException {
    private static final long serialVersionUID = 1L;

    UncertainException() {
      super(Kind.UNAVAILABLE, "the holder of the slot's lease did not answer");
    }
  }

  private final ClusterState state;
  private final SlotLeases leases;
  private final ReplicaClient client;
  private final Reads.Request request;

  @GuardedBy("this")
  private final Set<NodeId> answered = new TreeSet<>();

  @GuardedBy("this")
  private Scope scope = Scope.NONE;

  @GuardedBy("this")
  private long lastTerm;

  @GuardedBy("this")
  private boolean isDisputed;

  @GuardedBy("this")
  private boolean mayBeLocked;

  /** What the leaseholder has answered since the read began; null for nothing. */
  @GuardedBy("this")
  private @Nullable RowVersion confirmed;

  /** The first result of the replicas, if the read spans regions; otherwise null. */
  @GuardedBy("this")
  private @Nullable RowVersion firstShown;

  @GuardedBy("this")
  private boolean wasTombstone;

  TermCheck(ClusterState state, SlotLeases leases, ReplicaClient client, Reads.Request request) {
    this.state = state;
    this.leases = leases;
    this.client = client;
    this.request = request;
  }

  /**
   * Whether the leaseholder's answer has the LOCAL writes that the replicas have shown to a read
   * that spans regions. Its lease does not cover them.
   */
  synchronized boolean hasLocalWrites(@Nullable Entry answer) {
    // the leaseholder may have purged a tombstone
    if (firstShown == null || (answer == null && wasTombstone)) {
      return true;
    }
    VectorClock clock = firstShown.changes();
    for (int i = 0; i < clock.size(); i++) {
      long actor = clock.actor(i);
      if (actor != state.leasedActor()
          && Entry.versionOf(answer).clock().counterOf(actor) < clock.counter(i)) {
        return false;
      }
    }
    return true;
  }

  /** Begins an attempt. */
  synchronized void begin(Scope checked) {
    scope = checked;
    answered.clear();
    lastTerm = 0;
    mayBeLocked = false;
  }

  /** Records the last term that a replica has granted. */
  synchronized void promised(long term) {
    lastTerm = Math.max(lastTerm, term);
    mayBeLocked |= term == SlotLeases.MAY_BE_LOCKED;
  }

  synchronized void answered(NodeId node) {
    answered.add(node);
    if (node.equals(state.self())) {
      promised(leases.promisedTerm(request.slot()));
    }
  }

  /** Records a version that the leaseholder has confirmed without sending the needed contents. */
  synchronized void confirmed(RowVersion version) {
    confirmed = version;
  }

  /** Whether a replica has answered with a row whose expiry the nodes' clocks disagree on. */
  synchronized boolean isDisputed() {
    return isDisputed;
  }

  /** Whether a version on which all answering replicas agree may be the result. */
  synchronized boolean allows(@Nullable Entry version) {
    return (scope == Scope.UNANIMOUS && version != null && isLive(version) && !hasIntent(version))
        || isCertain(version);
  }

  private synchronized boolean isCertain(@Nullable Entry version) {
    // a batch may have run its later commands, and not yet the one on this key
    boolean needsLeaseholder = mayBeLocked && (scope == Scope.ALL || scope == Scope.LEASED);
    if (version == null) {
      return !needsLeaseholder;
    }
    if (scope == Scope.NONE || Objects.equals(version.version(), confirmed)) {
      return true;
    }
    if (firstShown == null && state.spansRegions(request.level())) {
      firstShown = version.version();
      wasTombstone = version.isTombstone();
    }
    if (hasIntent(version) || scope == Scope.WITH_INTENT) {
      return !hasIntent(version);
    }

    isDisputed = client.local().expiryDoubt().concerns(version, client.local().nowMillis());
    long ballot = version.version().ballot(state.leasedActor());
    if (ballot == 0) {
      return scope == Scope.LEASED
          || (!needsLeaseholder
              && version.version().isForeignTo(state.leasedActor())
              && isLive(version));
    }

    return !needsLeaseholder && ballot >= lastTerm && isLive(version);
  }

  private boolean hasIntent(Entry version) {
    return state.intentOf(version.version()) != null;
  }

  private boolean isLive(Entry version) {
    long nowMillis = client.local().nowMillis();
    return !version.isExpired(nowMillis) && version.expiredFields(nowMillis) == 0;
  }

  /**
   * Checks a version that has reached a majority only by a repair of the replicas that answered.
   * Those replicas are asked for their terms again, because they may have granted a term before the
   * repair arrived.
   *
   * @param done fails with an {@link UncertainException} if the version is not allowed
   */
  void confirmRepaired(@Nullable Entry version, Completion<Done> done) {
    List<NodeId> replicas;
    synchronized (this) {
      replicas = scope != Scope.NONE && isCertain(version) ? List.copyOf(answered) : List.of();
    }
    AllOf.each(
        replicas,
        this::askForTerm,
        Completions.then(
            done,
            _ -> {
              if (isCertain(version)) {
                done.success(Done.DONE);
              } else {
                done.failure(new UncertainException());
              }
            }));
  }

  private void askForTerm(NodeId node, Completion<Done> done) {
    if (node.equals(state.self())) {
      answered(node);
      done.success(Done.DONE);
    } else {
      client.read(
          node,
          request.key(),
          Message.ReadKind.VERSION,
          request.deadlineNanos(),
          () -> {},
          this::promised,
          Completions.withoutResult(done));
    }
  }
}
