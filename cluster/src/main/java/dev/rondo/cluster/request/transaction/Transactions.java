package dev.rondo.cluster.request.transaction;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.keyspace.BatchLocks;
import dev.rondo.cluster.data.keyspace.Fence;
import dev.rondo.cluster.data.keyspace.KeyLocks;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.OpenCommits;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.WriteIntentException;
import dev.rondo.cluster.data.keyspace.WriteOrder;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.cluster.network.transport.Iterations;
import dev.rondo.cluster.request.clone.CloneDelivery;
import dev.rondo.cluster.request.coordinator.CoordinatedWrites;
import dev.rondo.cluster.request.coordinator.WriteAdmission;
import dev.rondo.cluster.request.forward.Forwarder;
import dev.rondo.cluster.request.quorum.ReplicaAvailability;
import dev.rondo.cluster.request.quorum.RequestSettings;
import dev.rondo.cluster.request.quorum.WaitPolicy;
import dev.rondo.cluster.request.read.Reads;
import dev.rondo.cluster.request.scratch.OpenTransaction;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.Stage;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's part in transactions over any keys: as executor, leaseholder and resolver. Thread-safe.
 */
public final class Transactions implements OpenTransaction.Factory {
  private static final Logger LOG = LoggerFactory.getLogger(Transactions.class);

  /** The limit of the {@link Admission}: about a tenth of a second of work for a small cluster. */
  private static final int MAX_LOCKED_KEYS = 512;

  /** For how many request timeouts a replica expects locks after a batch has announced them. */
  public static final int NOTICE_TIMEOUTS = 4;

  /** What the scopes of a node have in common. */
  public record Shared(TransactionCounts counts, OpenCommits commits) {
    public Shared() {
      this(new TransactionCounts(), new OpenCommits());
    }
  }

  private final ClusterState state;
  private final Replica local;
  private final Timers timers;
  private final WaitPolicy waitPolicy;
  private final ReplicaAvailability availability;
  private final SlotLeases leases;
  private final Reads reads;
  private final Deadlines deadlines;
  private final Leaseholders leaseholders;
  private final Resolver resolver;
  private final OpenAttempts attempts;
  private final Committer committer;
  private final TransactionCounts counts;

  private final OpenIntents intents;
  private final Holdings holdings;
  private final TransactionTableService tables;
  private final LeaseholderService service;
  private final BatchLocker locker;
  private final BatchLockService batches;

  private final Admission admission = new Admission(MAX_LOCKED_KEYS);

  public Transactions(
      ClusterState state,
      Replica local,
      Timers timers,
      Iterations iterations,
      Forwarder forwarder,
      RequestSettings settings,
      WaitPolicy waitPolicy,
      ReplicaAvailability availability,
      SlotLeases leases,
      Reads reads,
      WriteAdmission writes,
      CoordinatedWrites coordinated,
      CloneDelivery clones,
      Shared shared) {
    this.counts = shared.counts();
    this.state = state;
    this.local = local;
    this.timers = timers;
    this.waitPolicy = waitPolicy;
    this.availability = availability;
    this.leases = leases;
    this.reads = reads;
    this.deadlines = new Deadlines(timers, waitPolicy);
    this.leaseholders =
        new Leaseholders(
            state,
            local,
            new Parts(iterations, deadlines),
            forwarder,
            settings.retryPercent(),
            this::service);
    PendingEffects effects = new PendingEffects();
    this.resolver = new Resolver(state, local, timers, deadlines, leases, leaseholders, counts);
    this.attempts = new OpenAttempts(state, local, timers, leases, leaseholders);
    this.committer =
        new Committer(
            state,
            availability,
            writes,
            local,
            deadlines,
            leaseholders,
            resolver,
            clones,
            counts,
            effects,
            shared.commits());

    this.intents = new OpenIntents(timers, deadlines, resolver);
    this.holdings =
        new Holdings(state, local, timers, settings.requestTimeoutMillis(), intents::abandoned);
    this.tables = new TransactionTableService(timers, deadlines, coordinated);
    KeyService keys = new KeyService(state, local, deadlines, reads, coordinated, holdings);
    this.locker =
        new BatchLocker(
            state, deadlines, attempts, leaseholders, shared.commits(), this::retriesOf);
    this.batches =
        new BatchLockService(state, local, leases, deadlines, reads, coordinated, holdings, keys);
    this.service =
        new LeaseholderService(
            local,
            holdings,
            keys,
            new IntentService(state, local, deadlines, writes, coordinated, holdings, intents),
            tables,
            batches,
            effects);
  }

  private LeaseholderService service() {
    return service;
  }

  // As executor.

  /**
   * Runs work that must not wait.
   *
   * @param keys the distinct keys that are known in advance; the work may use others
   * @param kind CLONE if a key may adopt a large collection, otherwise COMMAND
   */
  public <T extends @Nullable Object> void run(
      Keyspace keyspace,
      List<Key> keys,
      Consistency consistency,
      KeyLocks.Kind kind,
      Transaction<T> work,
      Completion<T> done) {
    WriteOrder.Turn turn = work.turn();
    if (turn != null && !turn.isDue()) {
      turn.whenDue(() -> run(keyspace, keys, consistency, kind, work, done));
      return;
    }
    done.enters(Stage.REPLICAS);
    boolean isSpread = Key.areCrossSlot(keys);
    if (turn != null && isSpread) {
      // cross-slot work is not ordered with later writes, so they need not wait for other nodes
      turn.end();
    }
    TransactionSpec spec = planOf(keys, consistency, kind, work, keyspace.replicas());
    Consumer<Completion<T>> start =
        ended ->
            new TransactionRun<>(local, host -> open(keyspace, spec, host), work, ended).start();
    if (isSpread && work.kind() == Transaction.Kind.WRITES && kind == KeyLocks.Kind.COMMAND) {
      admission.run(keys.size(), done, start);
    } else {
      start.accept(done); // no admission: the workers of one busy queue would use up its limit
    }
  }

  private TransactionSpec planOf(
      List<Key> keys,
      Consistency consistency,
      KeyLocks.Kind kind,
      Transaction<?> work,
      int replicas) {
    boolean isSpread = Key.areCrossSlot(keys);
    if (!work.kind().onlyReads()) {
      Level write = consistency.write();
      boolean needsMajority = isSpread || kind == KeyLocks.Kind.CLONE;
      return new TransactionSpec(
          keys, needsMajority ? write.orMajority(replicas) : write, true, true, kind, work);
    }
    boolean asWriter = work.kind() == Transaction.Kind.READS_AS_WRITER;
    Level read = asWriter ? consistency.write() : consistency.read();
    boolean validates = asWriter || !isSpread || state.isLeased(read, state.replicas(0));
    return new TransactionSpec(keys, read.orMajority(replicas), false, validates, kind, work);
  }

  /** Opens a transaction for a thread that may wait. */
  @Override
  public OpenTransaction open(
      Keyspace keyspace,
      List<Key> keys,
      Consistency consistency,
      Transaction<?> work,
      OpenTransaction.Host host) {
    List<Key> distinct = List.copyOf(new LinkedHashSet<>(keys));
    boolean asReader = work.kind() == Transaction.Kind.READS && state.readsAtOwnLevel(consistency);
    Level level = asReader ? consistency.read() : consistency.write();
    TransactionSpec spec =
        new TransactionSpec(distinct, level, !asReader, true, KeyLocks.Kind.OPTIMISTIC, work);
    return open(keyspace, spec, host);
  }

  private ClusterTransaction open(
      Keyspace keyspace, TransactionSpec spec, OpenTransaction.Host host) {
    return new ClusterTransaction(
        local, timers, attempts, committer, retriesOf(spec), keyspace, spec, host);
  }

  private Retries retriesOf(TransactionSpec spec) {
    return new Retries(state, deadlines, this::maySucceed, counts, spec);
  }

  /** The locks for batches on the keys of this scope. */
  public BatchLocks batchLocks(Keyspace keyspace) {
    return new BatchLocks() {
      @Override
      public boolean covers(Key key, Level level) {
        return locker.covers(key, level);
      }

      @Override
      public void lock(List<Key> keys, Level level, Completion<Lock> done) {
        locker.lock(keys, level, done);
      }

      @Override
      public Keyspace under(Id lock) {
        return batches.under(lock, keyspace);
      }
    };
  }

  private boolean maySucceed(TransactionSpec spec, int slot, long deadlineNanos) {
    List<NodeId> replicas = state.replicas(slot);
    ClusterException refusal =
        spec.asWriter()
            ? availability.writers(slot, spec.level())
            : availability.readers(spec.level(), state.replicasOfLevel(spec.level(), replicas));
    return refusal == null || waitPolicy.isWorthWaiting(refusal, replicas, deadlineNanos);
  }

  /**
   * Waits until the transactions that a node has answered have their effects. A read that does not
   * wait at write intents needs this to see them.
   */
  public void awaitEffects(NodeId executor, Completion<Done> done) {
    if (state.isLive(executor)) {
      LeaseholderRequest request =
          new LeaseholderRequest.AwaitEffects(LeaseholderRequest.LockOwner.of(state.self()));
      leaseholders.ask(executor, request, TransactionClient.NONE, LeaseholderReply.required(done));
    } else {
      done.success(Done.DONE);
    }
  }

  // As leaseholder.

  /** Whether a forwarded request is for {@link #answer}. */
  public boolean isRequest(byte[] forwarded) {
    return state.region() != 0
        ? LeaseholderCodec.isRequestInRegion(forwarded)
        : LeaseholderCodec.isRequest(forwarded);
  }

  /** Runs the request of another node, as a {@link ForwardHandler} does. */
  public void answer(byte[] forwarded, Fence fence, Completion<byte[]> done) {
    service.answer(forwarded, fence, done);
  }

  /** Waits for the end of a write intent; see {@link WriteIntentException.Waiting#await}. */
  public void await(WriteIntentException blocked, long deadlineNanos, Completion<Done> done) {
    intents.await(blocked, deadlineNanos, done);
  }

  /** Ends the intent that this node's copy of a key has, if this node holds its lease. */
  public void resolve(Key key) {
    if (leases.held(key.slot()) != null) {
      reads.readAsLeaseholder(
          new Reads.Request(key, false, state.majority(), deadlines.of(0, 0)),
          Completions.<@Nullable Entry>of(
              _ -> {}, cause -> LOG.debug("a write intent stays", cause)));
    }
  }

  /** The last transaction that this node has failed to end in the last minute; null for none. */
  public @Nullable StuckTransaction stuck() {
    return resolver.stuck();
  }

  public OpenCommits openCommits() {
    return committer.open();
  }

  public TransactionCounts counts() {
    return counts;
  }

  /**
   * Renews and expires locks, and times out waiting requests; to be called every 10 to 50 ms, by
   * one thread.
   */
  public void tick(long nowNanos) {
    attempts.tick(nowNanos);
    // a write that gets its key at the last moment still needs its fence and its replicas
    long earlyNanos = deadlines.timeoutNanos() * 3 / 4;
    holdings.tick(nowNanos, earlyNanos);
    intents.tick(nowNanos, earlyNanos, local.locks(state.region()));
    tables.tick(nowNanos);
  }

  /** Looks for transactions that stay open; to be called four times a second, by one thread. */
  public void sweep() {
    resolver.sweep();
  }
}
