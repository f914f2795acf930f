package dev.rondo.cluster.read;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.peer.SlotLeases;
import dev.rondo.cluster.quorum.ReplicaAvailability;
import dev.rondo.cluster.quorum.RequestSettings;
import dev.rondo.cluster.quorum.Requirement;
import dev.rondo.cluster.quorum.WaitPolicy;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.replication.ReplicaClient;
import dev.rondo.cluster.replication.UnconfirmedKeys;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.VectorClock;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads keys as they are stored, with tombstones and expired entries. The node that holds the lease
 * of a slot answers from its own copy; any other node, and a holder in doubt, asks R replicas. A
 * read changes nothing, so it is repeated after a failure as long as it may succeed. Thread-safe.
 */
public final class Reads {
  private static final int ATTEMPTS = 3;

  /** After 1, 2, 4, ... 64 milliseconds. */
  private static final int MAX_REPETITIONS = 7;

  private final ClusterState state;
  private final Replica local;
  private final Requests requests;
  private final ReplicaClient client;
  private final ReplicaAvailability availability;
  private final SlotLeases leases;
  private final UnconfirmedKeys unconfirmed;
  private final ExtraReads extraReads;
  private final WaitPolicy waitPolicy;

  public Reads(
      ClusterState state,
      Replica local,
      Requests requests,
      ReplicaClient client,
      ReplicaAvailability availability,
      SlotLeases leases,
      UnconfirmedKeys unconfirmed,
      RequestSettings settings,
      WaitPolicy waitPolicy) {
    this.state = state;
    this.local = local;
    this.requests = requests;
    this.client = client;
    this.availability = availability;
    this.leases = leases;
    this.unconfirmed = unconfirmed;
    this.extraReads = ExtraReads.of(settings);
    this.waitPolicy = waitPolicy;
  }

  /**
   * One read.
   *
   * @param needsElements whether the contents are needed, or only the version
   * @param needsLarge whether that holds for a large collection, too
   */
  public record Request(
      Key key, boolean needsElements, boolean needsLarge, Level level, long deadlineNanos) {

    public Request(Key key, boolean needsElements, Level level, long deadlineNanos) {
      this(key, needsElements, true, level, deadlineNanos);
    }

    /** A read of the contents that may return only the version of a large collection. */
    public static Request withoutLarge(Key key, Level level, long deadlineNanos) {
      return new Request(key, true, false, level, deadlineNanos);
    }

    int slot() {
      return key.slot();
    }
  }

  /** Lets the coordinator answer the read of an expired key that another node may have renewed. */
  public interface FinalExpiry {
    void make(Request request, Completion<@Nullable Entry> done);
  }

  public void read(Request request, Completion<@Nullable Entry> done) {
    extraReads.earn();
    new Read(request, true, done).attempt();
  }

  /**
   * Reads what clients see: null for a key that is deleted, or had expired when the read began. A
   * later time would not do, because the key may have been renewed since it was read.
   */
  @SuppressWarnings("NullAway") // done takes null: the checker ignores type arguments
  public void readLive(Request request, FinalExpiry finalExpiry, Completion<@Nullable Entry> done) {

    read(
        request,
        new Completion<>() {
          @Override
          public void success(@Nullable Entry stored) {
            if (stored == null || stored.isLive(local.nowMillis())) {
              done.success(stored);
            } else {
              hasEnded(stored, timeAt(waitPolicy.startMillis(request.deadlineNanos())));
            }
          }

          private void hasEnded(Entry stored, long beganMillis) {
            if (stored.isLive(beganMillis)) {
              done.success(stored);
            } else if (stored.isExpired(beganMillis) && mayBeRenewedElsewhere(request)) {
              finalExpiry.make(request, done);
            } else {
              done.success(null);
            }
          }

          @Override
          public void failure(Throwable cause) {
            done.failure(cause);
          }

          @Override
          public boolean borrows() {
            return done.borrows();
          }
        });
  }

  /** The present moment, for {@link #timeAt}. */
  public long monotonicMillis() {
    return requests.monotonicMillis();
  }

  /** The time of an earlier moment. It is counted back, because the clock may be corrected. */
  public long timeAt(long monotonicMillis) {
    return local.nowMillis() - (monotonicMillis() - monotonicMillis);
  }

  /**
   * Whether a node that was not read may have renewed an expired key, in a write that is under way
   * or has failed: the holder of the lease, or a missing replica that held it before.
   */
  private boolean mayBeRenewedElsewhere(Request request) {
    int slot = request.slot();
    return state.isAnsweredByHolder(request.level(), state.replicas(slot))
        && (leases.held(slot) == null || state.missesReplica(slot));
  }

  /** A request with its attempts, one at a time. */
  private final class Read implements ReadOperation.Ended {
    private final Request request;
    private final boolean mayAnswerAlone;
    private final Completion<@Nullable Entry> done;
    private int attempts = 1;

    /** How often it was repeated because a large collection was being written. */
    private int repetitions;

    /** Null until the replicas are asked. */
    private @Nullable HolderCheck holders;

    private long holderPauseMillis = 1;

    /**
     * @param mayAnswerAlone whether this node's own entry is enough if it holds the lease
     */
    Read(Request request, boolean mayAnswerAlone, Completion<@Nullable Entry> done) {
      this.request = request;
      this.mayAnswerAlone = mayAnswerAlone;
      this.done = done;
    }

    void attempt() {
      List<NodeId> replicas = state.replicas(request.slot());
      if (mayAnswerAlone
          && state.isAnsweredByHolder(request.level(), replicas)
          && leases.isSettled(request.slot())) {
        readAsHolder();
      } else {
        askAll();
      }
    }

    // As the holder of the lease.

    private void readAsHolder() {
      long heldSince = leases.heldSince();
      local.stored(
          request.key(),
          request.needsElements(),
          new Completion<>() {
            @Override
            public void success(@Nullable Entry stored) {
              // Checked after the read: this process may have paused before it. The lease comes
              // first, because a gap is noted before the lease is renewed.
              if (leases.held(request.slot()) == null
                  || !leases.isSettled(request.slot())
                  || leases.heldSince() != heldSince) {
                askAll();
              } else if (unconfirmed.isListed(request.key())) {
                answerConfirmed(stored == null ? null : stored.owned()); // it may have to wait
              } else {
                succeed(stored);
              }
            }

            @Override
            public boolean borrows() {
              return done.borrows();
            }

            @Override
            public void failure(Throwable cause) {
              askAll(); // another node may be able to read what this one cannot
            }
          });
    }

    /** Answers with an entry of this node, once a majority has it. */
    @SuppressWarnings("NullAway") // done takes null: the checker ignores type arguments
    private void answerConfirmed(@Nullable Entry stored) {
      VectorClock version = Entry.clockOf(stored);
      boolean isTemporary = stored != null && stored.isTemporary();
      long heldSince = leases.heldSince();
      switch (unconfirmed.verdict(
          request.key(),
          version,
          request.deadlineNanos(),
          () -> continueWith(isTemporary ? null : stored, isTemporary, heldSince),
          () -> done.failure(ClusterException.unconfirmed()))) {
        case CONFIRMED -> done.success(stored);
        case WAITS -> {
          // continues when the write has ended
        }
        case DOUBTFUL -> askMajority();
      }
    }

    private void continueWith(@Nullable Entry stored, boolean mustReadAgain, long heldSince) {
      if (leases.heldSince() != heldSince) {
        attempt(); // the write that has a majority may be based on that of another holder
      } else if (!mustReadAgain) {
        answerConfirmed(stored);
      } else if (repetitions++ < MAX_REPETITIONS) {
        readAsHolder();
      } else {
        askMajority();
      }
    }

    /** Asks the others as well, because this node's entry is doubtful. */
    private void askMajority() {
      Key key = request.key();
      long doubt = unconfirmed.doubtfulUpTo(key);
      new Read(
              request,
              false,
              Completions.then(
                  done,
                  stored -> {
                    VectorClock agreed = Entry.clockOf(stored);
                    succeed(stored);
                    confirm(key, agreed, doubt);
                  }))
          .attempt();
    }

    /** Ends the doubt if this node's entry is the one on which a majority agreed. */
    private void confirm(Key key, VectorClock agreed, long doubt) {
      local.stored(
          key,
          false,
          new Completion<>() {
            @Override
            public void success(@Nullable Entry mine) {
              if (agreed.equals(mine == null ? VectorClock.EMPTY : mine.clock())) {
                unconfirmed.confirmed(key, doubt);
              }
            }

            @Override
            public void failure(Throwable cause) {
              // stays doubtful
            }
          });
    }

    // As any other node.

    private void askAll() {
      askReplicas(state.replicasOfLevel(request.level(), state.replicas(request.slot())));
    }

    private void askReplicas(List<NodeId> replicas) {
      List<NodeId> candidates = state.readers(replicas);
      Requirement requirement = availability.requirement(request.level(), replicas);
      ClusterException refusal =
          availability.readers(request.level(), requirement, replicas, candidates);
      if (refusal != null) {
        if (waitPolicy.isWorthWaiting(refusal, replicas, request.deadlineNanos())) {
          requests.later(WaitPolicy.RECHECK_MILLIS, this::attempt);
        } else {
          done.failure(refusal);
        }
        return;
      }
      if (requirement.total() > 1) {
        // a node that hangs counts as live for half a second; reads need not wait for it meanwhile
        candidates.sort(Comparator.comparing(requests::isOverdue));
      }
      if (holders == null) {
        holders = new HolderCheck(state, leases, client, request);
      }
      holders.begin(candidates);
      ReadOperation operation =
          new ReadOperation(
              client, state, request, requirement, candidates, holders, extraReads, this);
      if (requirement.total() == 1 && candidates.get(0).equals(state.self())) {
        // another node may be able to read what this one cannot
        local.stored(
            request.key(), request.needsElements(), Completions.orElse(done, operation::start));
      } else {
        operation.start();
      }
    }

    @Override
    public void success(@Nullable Entry stored) {
      succeed(stored);
    }

    @SuppressWarnings("NullAway") // done takes null: the checker ignores type arguments
    private void succeed(@Nullable Entry stored) {
      done.success(stored);
    }

    @Override
    public void failure(Throwable cause) {
      if (attempts < ATTEMPTS && extraReads.retries().tryTake()) {
        attempts++;
        attempt();
      } else {
        done.failure(cause);
      }
    }

    @Override
    public boolean mayRepeat() {
      return repetitions < MAX_REPETITIONS;
    }

    @Override
    public void again() {
      requests.later(1L << repetitions++, this::attempt);
    }

    @Override
    public void awaitHolder() {
      long millis = holderPauseMillis;
      holderPauseMillis = Math.min(2 * millis, WaitPolicy.RECHECK_MILLIS);
      if (requests.deadlineIn(millis) - request.deadlineNanos() < 0) {
        requests.later(millis, this::attempt);
      } else {
        done.failure(new HolderCheck.UnseenException());
      }
    }
  }
}
