package dev.rondo.cluster.request.read;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.DelegatingCompletion;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.keyspace.KeyLocks;
import dev.rondo.cluster.data.keyspace.LargeCommandException;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.replica.ExpiryDoubt;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.replica.RequestBarrier;
import dev.rondo.cluster.data.replication.ReplicaClient;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.Placement;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.cluster.network.transport.Message.ReadKind;
import dev.rondo.cluster.request.quorum.ReplicaAvailability;
import dev.rondo.cluster.request.quorum.RequestSettings;
import dev.rondo.cluster.request.quorum.Requirement;
import dev.rondo.cluster.request.quorum.WaitPolicy;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Stage;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.StoreTransaction.Held;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads keys as they are stored, with tombstones and expired entries. The node that holds the lease
 * of a slot answers from its own copy; any other node asks R replicas, and the leaseholder if their
 * answers are uncertain. A read changes nothing, so it is retried after a failure as long as it may
 * succeed. Thread-safe.
 */
public final class Reads {
  private static final int ATTEMPTS = 3;

  /**
   * Limits the retries while a large collection is being written. They follow after 1, 2, 4, ... 64
   * ms.
   */
  private static final int MAX_RETRIES = 7;

  private final ClusterState state;
  private final Replica local;
  private final Requests requests;
  private final Timers timers;
  private final ReplicaClient client;
  private final ReplicaAvailability availability;
  private final SlotLeases leases;
  private final LeaseholderReads leaseholder;
  private final ExtraReads extraReads;
  private final WaitPolicy waitPolicy;

  public Reads(
      ClusterState state,
      Replica local,
      Requests requests,
      Timers timers,
      ReplicaClient client,
      ReplicaAvailability availability,
      SlotLeases leases,
      LeaseholderReads leaseholder,
      RequestSettings settings,
      WaitPolicy waitPolicy) {
    this.state = state;
    this.local = local;
    this.requests = requests;
    this.timers = timers;
    this.client = client;
    this.availability = availability;
    this.leases = leases;
    this.leaseholder = leaseholder;
    this.extraReads = ExtraReads.of(settings);
    this.waitPolicy = waitPolicy;
  }

  /**
   * One read.
   *
   * @param needsElements whether the contents are needed, or only the version
   * @param needsLarge whether the contents are needed even for a large collection
   * @param returnsIntent whether the leaseholder returns a version with a write intent at once,
   *     even an unconfirmed one, and waits for no batch
   * @param lock the lock of the batch that the read belongs to; null for none
   */
  public record Request(
      Key key,
      boolean needsElements,
      boolean needsLarge,
      boolean returnsIntent,
      Level level,
      long deadlineNanos,
      KeyLocks.@Nullable KeyLock lock) {
    public Request(Key key, boolean needsElements, Level level, long deadlineNanos) {
      this(key, needsElements, true, false, level, deadlineNanos, null);
    }

    /** This read for the owner of a lock. */
    public Request under(KeyLocks.@Nullable KeyLock own) {
      return new Request(key, needsElements, needsLarge, returnsIntent, level, deadlineNanos, own);
    }

    /** A read of the contents that may return only the version of a large collection. */
    public static Request withoutLarge(Key key, Level level, long deadlineNanos) {
      return new Request(key, true, false, false, level, deadlineNanos, null);
    }

    /** A read of the version that does not wait for the end of a write intent. */
    public static Request ofVersionOrIntent(Key key, Level level, long deadlineNanos) {
      return new Request(key, false, true, true, level, deadlineNanos, null);
    }

    int slot() {
      return key.slot();
    }

    /**
     * Whether the result must be final: no failed write may take effect after it. Only the
     * leaseholder can answer such a read.
     */
    boolean isFinal() {
      return level.isSerial();
    }

    /** How contents are requested. Only a replica of the key can fetch what an offer leaves out. */
    ReadKind contents(boolean isReplica) {
      return isReplica || !needsLarge ? ReadKind.FULL_OR_OFFER : ReadKind.FULL;
    }
  }

  @SuppressWarnings("ReferenceEquality") // identity is meant
  public void read(Request request, Completion<@Nullable Entry> done) {
    extraReads.earn();
    new Read(request, leases != SlotLeases.NONE, unlessDisputed(done)).attempt();
  }

  /**
   * Reads, with their contents, the keys that this node can answer immediately as their
   * leaseholder. The caller closes the rows.
   *
   * @return a row for each key; null for one that needs a {@link #read}
   */
  public @Nullable Held[] readAtOnce(List<Key> keys, Level level) {
    leases.prefetch(keys);
    local.store().prefetch(keys, true);
    return local.barrier() != null || local.expiryDoubt().exists() || !mayAnswerAlone(level)
        ? new Held[keys.size()]
        : leaseholder.readAtOnce(keys, level.isSerial());
  }

  /**
   * Runs work that changes nothing, if all its keys can be {@linkplain #readAtOnce read at once}
   * and none has changed meanwhile: {@code cluster/TRANSACTIONS.md}, "Snapshot reads".
   *
   * @return false if the work has not run, and needs a transaction
   */
  public <T extends @Nullable Object> boolean runAtOnce(
      List<Key> keys, Level level, Transaction<T> work, Completion<T> done) {
    LongPredicate isOlderThanRead = local.ages().beginRead();
    @Nullable Held[] rows = readAtOnce(keys, level);
    // the ages are taken after the time, so that they show a renewal that began before it
    long nowMillis = local.nowMillis();
    Runnable reply;
    try {
      if (Arrays.asList(rows).contains(null) || !isOlderThanRead.test(ageNanos(keys))) {
        return false;
      }
      T result = work.run(new SnapshotView(local, keys, rows, nowMillis));
      reply = () -> done.success(result);
    } catch (RuntimeException e) {
      reply = () -> done.failure(e);
    } finally {
      for (Held row : rows) {
        if (row != null) {
          row.close();
        }
      }
    }
    reply.run();
    return true;
  }

  /** Whether a leaseholder answers at a level alone. All slots have equally many replicas. */
  private boolean mayAnswerAlone(Level level) {
    return !state.awaitsOtherRegions()
        && !state.isProvisional()
        && state.isAnsweredByLeaseholder(level, state.replicas(0));
  }

  /**
   * Returns for how long the given keys, which were just read, have been unchanged. Only their
   * leaseholder knows that; any other node returns 0.
   */
  public long ageNanos(List<Key> keys) {
    return leaseholder.ageNanos(keys);
  }

  /** Refuses a row that has expired by some of the nodes' clocks and not by others. */
  private Completion<@Nullable Entry> unlessDisputed(Completion<@Nullable Entry> done) {
    if (!local.expiryDoubt().exists()) {
      return done;
    }
    return Completions.<@Nullable Entry, @Nullable Entry>attempt(
        done,
        stored -> {
          local.expiryDoubt().check(stored, local.nowMillis());
          return stored;
        });
  }

  /**
   * Reads the merge of R replicas' copies without a term check, so the result may contain a failed
   * write.
   */
  public void merged(Request request, Completion<@Nullable Entry> done) {
    extraReads.earn();
    new Read(request, false, done).attempt();
  }

  /** Reads this node's copy once it holds the slot's lease; fails if another node should. */
  public void readAsLeaseholder(Request request, Completion<@Nullable Entry> done) {
    RequestBarrier barrier = local.barrier();
    if (barrier == null) {
      readHere(request, done);
    } else {
      behind(barrier, request, done, () -> readHere(request, done));
    }
  }

  private void behind(RequestBarrier barrier, Request request, Completion<?> done, Runnable read) {
    barrier.pass(
        List.of(request.key()),
        state.region() == 0 ? request.level() : state.majority(),
        request.deadlineNanos(),
        Completions.then(done, _ -> read.run()));
  }

  private void readHere(Request request, Completion<@Nullable Entry> done) {
    if (leases.held(request.slot()) != null) {
      leaseholder.read(request, done);
    } else {
      leaseholder.awaitAndRead(request, done);
    }
  }

  /**
   * Reads what clients see: null for a key that is deleted, or had expired when the read began. A
   * later time would not do, because the key may have been renewed since it was read.
   */
  public void readLive(Request request, Completion<@Nullable Entry> done) {

    read(request, live(request, done));
  }

  /** A completion that turns the row of a read into what clients see, as {@link #readLive} does. */
  @SuppressWarnings("NullAway") // done takes null: the checker ignores type arguments
  public Completion<@Nullable Entry> live(Request request, Completion<@Nullable Entry> done) {
    return new DelegatingCompletion<@Nullable Entry>(done) {
      @Override
      public void success(@Nullable Entry stored) {
        boolean isLive =
            stored != null
                && (stored.isLive(local.nowMillis())
                    || stored.isLive(timeAt(waitPolicy.startMillis(request.deadlineNanos()))));
        done.success(isLive ? stored : null);
      }
    };
  }

  /** Returns the current monotonic time, for {@link #timeAt}. */
  public long monotonicMillis() {
    return timers.monotonicMillis();
  }

  /**
   * Converts an earlier monotonic time to the node's clock. It counts back from now, because the
   * clock may have been corrected since.
   */
  public long timeAt(long monotonicMillis) {
    return local.nowMillis() - (monotonicMillis() - monotonicMillis);
  }

  /** A request with its attempts, one at a time. */
  private final class Read implements ReadOperation.Ended {
    private final Request request;
    private final boolean usesLeases;
    private final Completion<@Nullable Entry> done;
    private int attempts = 1;

    /** How often the read was retried because a large collection was being written. */
    private int retries;

    /** Null until the replicas are asked. */
    private @Nullable TermCheck termCheck;

    private long leaseholderPauseMillis = 1;

    /** Whether the slot was in the phase SWITCH when the replicas were last asked. */
    private boolean wasSwitching;

    /**
     * Whether the leaseholder has named the version, whose contents the replicas are to provide.
     */
    private boolean hasLeaseholderAnswered;

    Read(Request request, boolean usesLeases, Completion<@Nullable Entry> done) {
      this.request = request;
      this.usesLeases = usesLeases;
      this.done = done;
    }

    void attempt() {
      RequestBarrier barrier = local.barrier();
      if (barrier == null) {
        begin();
      } else {
        behind(barrier, request, done, this::begin);
      }
    }

    private void begin() {
      if (usesLeases
          && leases.term(request.slot()) != SlotLeases.NO_TERM
          && mayAnswerAlone(request.level())) {
        // the lease may have ended, or another node may be able to read what this one cannot
        leaseholder.read(
            request, Completions.orElseOn(Throwable.class, done, this::failedAsLeaseholder));
      } else {
        askReplicas();
      }
    }

    private void failedAsLeaseholder(Throwable cause) {
      if (hasTimeFor(0) && !(cause instanceof LargeCommandException)) {
        askReplicas();
      } else {
        done.failure(cause);
      }
    }

    private boolean hasTimeFor(long millis) {
      return timers.deadlineIn(millis) - request.deadlineNanos() < 0 && !done.isAbandoned();
    }

    private TermCheck.Scope scope(List<NodeId> replicas) {
      Level level = request.level();
      if (!usesLeases || !state.isLeased(level, replicas)) {
        return TermCheck.Scope.NONE;
      }
      if (replicas.size() == 1) {
        return TermCheck.Scope.WITH_INTENT;
      }
      if (state.isSwitching(request.slot())) {
        List<NodeId> all = bothRings();
        if (state.live(all).size() == all.size()) {
          return TermCheck.Scope.UNANIMOUS; // no node holds the lease
        }
      }
      return state.isAnsweredByLeaseholder(level, replicas)
          ? TermCheck.Scope.ALL
          : TermCheck.Scope.LEASED;
    }

    private List<NodeId> bothRings() {
      Placement placement = state.placement(request.slot());
      return Stream.concat(placement.replicas().stream(), placement.others().stream())
          .distinct()
          .toList();
    }

    private void askReplicas() {
      done.enters(Stage.REPLICAS);
      List<NodeId> all = state.replicas(request.slot());
      wasSwitching = state.isSwitching(request.slot());
      TermCheck.Scope scope = scope(all);
      boolean asksAll = scope == TermCheck.Scope.UNANIMOUS;
      Level level = asksAll ? Level.Named.ALL : request.level();
      List<NodeId> replicas = asksAll ? bothRings() : state.replicasOfLevel(level, all);
      List<NodeId> candidates = state.readers(replicas);
      Requirement requirement = availability.requirement(level, replicas);
      ClusterException refusal = availability.readers(level, requirement, replicas, candidates);
      if (refusal != null) {
        if (waitPolicy.isWorthWaiting(refusal, replicas, request.deadlineNanos())) {
          timers.later(WaitPolicy.RECHECK_MILLIS, this::attempt);
        } else {
          done.failure(refusal);
        }
        return;
      }
      if (request.isFinal() && scope == TermCheck.Scope.ALL && !hasLeaseholderAnswered) {
        askLeaseholder();
        return;
      }
      if (requirement.total() > 1) {
        // a node that hangs counts as live for half a second; reads need not wait for it meanwhile
        candidates.sort(requests.promptFirst(state));
      }
      TermCheck check = termCheck();
      check.begin(scope);
      ReadOperation operation =
          new ReadOperation(
              client, state, request, requirement, candidates, check, extraReads, this);
      if (requirement.total() == 1 && candidates.getFirst().equals(state.self())) {
        // another node may be able to read what this one cannot
        local.stored(
            request.key(),
            request.needsElements(),
            Completions.orElse(
                scope == TermCheck.Scope.NONE ? done : unlessIntent(), operation::start));
      } else {
        operation.start();
      }
    }

    private TermCheck termCheck() {
      if (termCheck == null) {
        termCheck = new TermCheck(state, leases, client, request);
      }
      return termCheck;
    }

    private Completion<@Nullable Entry> unlessIntent() {
      return Completions.<@Nullable Entry>then(
          done,
          stored -> {
            if (stored != null && state.intentOf(stored.version()) != null) {
              askLeaseholder();
            } else {
              success(stored);
            }
          });
    }

    @Override
    @SuppressWarnings("NullAway") // done takes null: the checker ignores type arguments
    public void success(@Nullable Entry stored) {
      done.success(stored);
    }

    @Override
    public void failure(Throwable cause) {
      if (wasSwitching && hasTimeFor(WaitPolicy.RECHECK_MILLIS)) {
        attemptLater(); // a replica that has the next ring refuses; that is no sign of overload
      } else if (attempts < ATTEMPTS && hasTimeFor(0) && extraReads.retries().tryTake()) {
        attempts++;
        attempt();
      } else {
        done.failure(cause);
      }
    }

    @Override
    public boolean mayRetry() {
      return retries < MAX_RETRIES;
    }

    @Override
    public void again() {
      timers.later(1L << retries++, this::attempt);
    }

    @Override
    public void askLeaseholder() {
      NodeId node = state.writeCoordinator(request.slot());
      if (termCheck != null && termCheck.isDisputed()) {
        done.failure(new ExpiryDoubt.DisputedException());
      } else if (node == null || state.isSwitching(request.slot()) || done.isAbandoned()) {
        attemptLater();
      } else if (node.equals(state.self())) {
        readAsLeaseholder(
            request,
            Completions.orElse(
                Completions.<@Nullable Entry>then(done, this::answeredByLeaseholder),
                this::attemptLater));
      } else {
        askOtherLeaseholder(node);
      }
    }

    private void askOtherLeaseholder(NodeId node) {
      boolean isReplica = state.replicas(request.slot()).contains(state.self());

      ReadKind kind = request.needsElements() ? request.contents(isReplica) : ReadKind.VERSION;
      boolean takesVersion = !request.needsElements() || (!request.needsLarge() && !isReplica);
      Completion<Optional<Entry>> answer =
          Completions.of(
              found -> {
                Entry stored = found.orElse(null);
                if (stored == null || stored.isLoaded() || takesVersion) {
                  answeredByLeaseholder(stored);
                } else {
                  hasLeaseholderAnswered = true;
                  termCheck().confirmed(Entry.versionOf(stored));
                  attemptLater();
                }
              },
              _ -> attemptLater());
      client.readConfirmed(node, request.key(), kind, request.deadlineNanos(), answer);
    }

    private void answeredByLeaseholder(@Nullable Entry stored) {
      if (termCheck == null || termCheck.hasLocalWrites(stored)) {
        success(stored);
      } else {
        attemptLater(); // the replicas have the merge of both
      }
    }

    private void attemptLater() {
      long millis = leaseholderPauseMillis;
      leaseholderPauseMillis = Math.min(2 * millis, WaitPolicy.RECHECK_MILLIS);
      if (hasTimeFor(millis)) {
        timers.later(millis, this::attempt);
      } else {
        done.failure(new TermCheck.UncertainException());
      }
    }
  }
}
