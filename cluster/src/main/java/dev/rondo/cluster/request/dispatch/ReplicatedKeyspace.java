package dev.rondo.cluster.request.dispatch;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.Loop;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.data.keyspace.BatchLocks;
import dev.rondo.cluster.data.keyspace.Copies;
import dev.rondo.cluster.data.keyspace.KeyEvent;
import dev.rondo.cluster.data.keyspace.KeyLocks;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.LargeValues;
import dev.rondo.cluster.data.keyspace.NewCollection;
import dev.rondo.cluster.data.keyspace.NotOneRecordException;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.cluster.data.keyspace.WriteIntentException;
import dev.rondo.cluster.data.keyspace.WriteOrder;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.replication.Hints;
import dev.rondo.cluster.data.replication.ReplicaClient;
import dev.rondo.cluster.data.replication.ReplicaQueues;
import dev.rondo.cluster.data.replication.UnconfirmedKeys;
import dev.rondo.cluster.data.replication.WriteRecord;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.Requests;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.cluster.network.transport.Iterations;
import dev.rondo.cluster.network.transport.Message;
import dev.rondo.cluster.network.transport.ReadMessages;
import dev.rondo.cluster.request.clone.CloneDelivery;
import dev.rondo.cluster.request.coordinator.CoordinatedWrites;
import dev.rondo.cluster.request.coordinator.CoordinatorTakeover;
import dev.rondo.cluster.request.coordinator.Exports;
import dev.rondo.cluster.request.coordinator.RegionCopies;
import dev.rondo.cluster.request.coordinator.Replication;
import dev.rondo.cluster.request.coordinator.WeakRewrite;
import dev.rondo.cluster.request.coordinator.WriteAdmission;
import dev.rondo.cluster.request.coordinator.WriteRetries;
import dev.rondo.cluster.request.forward.Forwarder;
import dev.rondo.cluster.request.forward.MovedException;
import dev.rondo.cluster.request.quorum.ReplicaAvailability;
import dev.rondo.cluster.request.quorum.RequestSettings;
import dev.rondo.cluster.request.quorum.WaitPolicy;
import dev.rondo.cluster.request.read.CopyCount;
import dev.rondo.cluster.request.read.LeaseholderReads;
import dev.rondo.cluster.request.read.Reads;
import dev.rondo.cluster.request.transaction.Transactions;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanChunk;
import dev.rondo.storage.version.RowVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The keyspace of a cluster, or of one of its regions. It routes each request:
 *
 * <ul>
 *   <li>Any node reads any key ({@link Reads}).
 *   <li>A key is changed only by the coordinator of its slot ({@link CoordinatedWrites}), to which
 *       the server module forwards the command. The coordinator also runs atomic reads and weak
 *       writes of several keys, if it coordinates them all.
 *   <li>All other multi-key work goes to {@link Transactions}.
 * </ul>
 */
public final class ReplicatedKeyspace implements Keyspace {
  private static final int WRITE_BACKS_AT_ONCE = 128;

  private final ClusterState state;
  private final Replica local;

  private final Timers timers;
  private final ReplicaClient client;
  private final int replicas;
  private final ReplicaAvailability availability;
  private final SlotLeases leases;
  private final WaitPolicy waitPolicy;
  private final Reads reads;
  private final WriteAdmission writes;
  private final CloneDelivery cloneDelivery;
  private final Replication replication;
  private final CoordinatedWrites coordinated;
  private final Transactions transactions;
  private final BatchLocks batchLocks;

  /**
   * Creates the keyspace with its read, write and transaction paths.
   *
   * @param replicas the replication factor
   * @param unconfirmed tracks this node's leased writes that may not have reached a majority
   */
  public ReplicatedKeyspace(
      ClusterState state,
      Replica local,
      Requests requests,
      Timers timers,
      Iterations iterations,
      Forwarder forwarder,
      Hints hints,
      RequestSettings settings,
      int replicas,
      SlotLeases leases,
      UnconfirmedKeys unconfirmed,
      Transactions.Shared shared) {
    this.state = state;
    this.local = local;
    this.timers = timers;

    this.client = new ReplicaClient(state, local, requests, timers);
    this.replicas = replicas;
    this.availability = new ReplicaAvailability(state, requests, settings.sloppy());
    this.leases = leases;

    this.waitPolicy = new WaitPolicy(state, timers, settings.requestTimeoutMillis());
    this.reads =
        new Reads(
            state,
            local,
            requests,
            timers,
            client,
            availability,
            leases,
            new LeaseholderReads(
                state, local, leases, unconfirmed, this::writeBack, this::awaitIntent),
            settings,
            waitPolicy);
    this.writes = new WriteAdmission(state, availability, leases, waitPolicy);
    WriteRetries retries =
        new WriteRetries(
            timers,
            local,
            waitPolicy,
            writes,
            new RegionCopies(state, availability, client),
            new CoordinatorTakeover(state, local, requests, leases, client, reads::merged),
            this::awaitIntent);
    this.replication =
        new Replication(
            state,
            requests,
            timers,
            iterations,
            client,
            hints,
            settings,
            availability,
            leases,
            this::rewrite);
    this.coordinated =
        new CoordinatedWrites(state, local, leases, unconfirmed, writes, retries, replication);
    this.cloneDelivery = new CloneDelivery(state, timers, client, availability, waitPolicy);
    this.transactions =
        new Transactions(
            state,
            local,
            timers,
            iterations,
            forwarder,
            settings,
            waitPolicy,
            availability,
            leases,
            reads,
            writes,
            coordinated,
            cloneDelivery,
            shared);
    this.batchLocks = transactions.batchLocks(this);
  }

  @Override
  public int replicas() {
    return replicas;
  }

  // Reads.

  @Override
  public void read(
      Key key, boolean needsElements, Consistency consistency, Completion<@Nullable Entry> done) {
    ClusterException refusal = availability.refusal();
    if (refusal != null) {
      done.failure(refusal);
      return;
    }
    reads.readLive(
        new Reads.Request(key, needsElements, consistency.read(), waitPolicy.deadline()), done);
  }

  /**
   * Prefetches only keys in slots that this node leases and has up to date, because most commands
   * on other keys run on other nodes.
   */
  @Override
  public void prefetch(List<Key> keys, boolean withContents) {
    leases.prefetch(keys);
    List<Key> held = new ArrayList<>(keys.size());
    for (Key key : keys) {
      if (leases.isUpToDate(key.slot())) {
        held.add(key);
      }
    }
    local.store().prefetch(held, withContents);
  }

  /** Reads a key for another node, as the key's leaseholder. The result is final. */
  public void readConfirmed(ReadMessages.ReadConfirmed read, Completion<@Nullable Entry> done) {
    boolean needsElements = read.kind() != Message.ReadKind.VERSION;
    reads.readAsLeaseholder(
        new Reads.Request(read.key(), needsElements, Level.Named.SERIAL, waitPolicy.deadline()),
        done);
  }

  private void writeBack(Key key, Level level, long deadlineNanos, Completion<Boolean> done) {
    coordinated.writeBack(key, level, deadlineNanos, done);
  }

  private void writeBack(List<Key> keys, Completion<Done> done) {
    long deadlineNanos = waitPolicy.deadline();
    Loop.forEach(
        keys,
        WRITE_BACKS_AT_ONCE,
        (key, one) ->
            writeBack(key, state.majority(), deadlineNanos, Completions.map(one, _ -> Done.DONE)),
        done);
  }

  private void awaitIntent(
      WriteIntentException blocked, long deadlineNanos, Completion<Done> done) {
    transactions.await(blocked, deadlineNanos, done);
  }

  private void rewrite(WeakRewrite sloppy) {
    coordinated.transact(sloppy.request(), sloppy, sloppy.done());
  }

  // Writes.

  @Override
  public <T extends @Nullable Object> void update(
      Key key, Consistency consistency, Update<T> update, Completion<T> done) {
    coordinated.update(
        new WriteAdmission.Request(
            List.of(key),
            null,
            consistency.write(),
            WriteAdmission.Mode.SLOPPY,
            waitPolicy.deadline()),
        update,
        done);
  }

  @Override
  public <T extends @Nullable Object> void updateUnderLease(
      Key key, Update<T> update, Completion<T> done) {
    coordinated.update(
        new WriteAdmission.Request(
            List.of(key),
            null,
            state.majority(),
            WriteAdmission.Mode.LEASED,
            waitPolicy.deadline()),
        update,
        done);
  }

  @Override
  public <T extends @Nullable Object> void transact(
      Iterable<Key> keys, Consistency consistency, Transaction<T> work, Completion<T> done) {
    local.runByKeys(
        keys instanceof Collection<Key> all ? all.size() : 0,
        () -> transactDistinct(distinct(keys), consistency, work, done));
  }

  private <T extends @Nullable Object> void transactDistinct(
      List<Key> named, Consistency consistency, Transaction<T> work, Completion<T> done) {
    if (named.isEmpty()) {
      local.keyspace().transact(named, Consistency.ONE, work, done);
    } else if (work.kind().onlyReads()) {
      readAll(named, consistency, work, done);
    } else if (isOneWrite(named, consistency.write(), work.kind())) {
      transactAsCoordinator(named, consistency, work, done);
    } else if (writes.takesRecord(named, consistency.write())) {
      transactAsRecord(named, consistency, work, true, done);
    } else {
      transactions.run(this, named, consistency, KeyLocks.Kind.COMMAND, work, done);
    }
  }

  /**
   * Runs work as one atomic record, or in two phases if it meets an obstacle that those overcome.
   *
   * @param mayWriteBack whether rows of earlier terms are written back for a second attempt. After
   *     a failover nearly all work meets some, and the two phases would then cause a backlog
   */
  private <T extends @Nullable Object> void transactAsRecord(
      List<Key> keys,
      Consistency consistency,
      Transaction<T> work,
      boolean mayWriteBack,
      Completion<T> done) {
    Runnable inTwoPhases =
        () -> transactions.run(this, keys, consistency, KeyLocks.Kind.COMMAND, work, done);
    coordinated.transact(
        WriteAdmission.Request.of(keys, consistency.write(), waitPolicy.deadline())
            .in(WriteAdmission.Mode.ATOMIC),
        work,
        Completions.orElseOn(
            ClusterException.class,
            done,
            cause -> {
              if (mayWriteBack
                  && cause instanceof NotOneRecordException e
                  && !e.withoutBase().isEmpty()) {
                writeBack(
                    e.withoutBase(),
                    Completions.of(
                        _ -> transactAsRecord(keys, consistency, work, false, done),
                        _ -> inTwoPhases.run()));
              } else if (NotOneRecordException.isObstacle(cause)) {
                inTwoPhases.run();
              } else {
                done.failure(cause);
              }
            }));
  }

  private <T extends @Nullable Object> void readAll(
      List<Key> keys, Consistency consistency, Transaction<T> work, Completion<T> done) {
    Runnable anywhere =
        () -> transactions.run(this, keys, consistency, KeyLocks.Kind.COMMAND, work, done);
    Level level = readsAtOwnLevel(work, consistency) ? consistency.read() : consistency.write();
    WriteOrder.Turn turn = work.turn();
    if (Key.areCrossSlot(keys)) {
      Level own = work.kind() == Transaction.Kind.READS ? consistency.read() : consistency.write();
      if (!Lists.all(keys, key -> leases.isUpToDate(key.slot()))
          || !reads.runAtOnce(keys, own, work, done)) {
        anywhere.run();
      }
    } else if ((turn != null && !turn.isDue()) || !reads.runAtOnce(keys, level, work, done)) {
      transactAsCoordinator(
          keys,
          consistency,
          work,
          Completions.orElseOn(MovedException.class, done, _ -> anywhere.run()));
    }
  }

  private boolean readsAtOwnLevel(Transaction<?> work, Consistency consistency) {
    return work.kind() == Transaction.Kind.READS && state.readsAtOwnLevel(consistency);
  }

  /**
   * Whether the work can run as a single write at one coordinator, without write intents. Multi-key
   * work can do so only as a weak write, or as an atomic record: a failed leased write could be
   * replaced in one key and take effect later in another.
   */
  private boolean isOneWrite(List<Key> keys, Level level, Transaction.Kind kind) {
    int slot = keys.getFirst().slot();
    if (kind == Transaction.Kind.BOUND_HERE && otherCoordinator(slot, level) != null) {
      return false;
    }
    return keys.size() == 1
        || (!Key.areCrossSlot(keys) && !state.isLeased(level, state.replicas(slot)));
  }

  private <T extends @Nullable Object> void transactAsCoordinator(
      List<Key> keys, Consistency consistency, Transaction<T> work, Completion<T> done) {
    boolean onlyReads = work.kind().onlyReads();
    NodeId other =
        keys.size() == 1 && !onlyReads
            ? null
            : otherCoordinator(keys.getFirst().slot(), consistency.write());
    WriteAdmission.Request write =
        WriteAdmission.Request.of(keys, consistency.write(), waitPolicy.deadline());
    if (other != null) {
      done.failure(new MovedException(other));
    } else if (readsAtOwnLevel(work, consistency)) {
      coordinated.transact(write.asRead(consistency.read()), work, done);
    } else {
      coordinated.transact(write, work, done);
    }
  }

  /** The node that coordinates a slot; null if that is this node, or none. */
  private @Nullable NodeId otherCoordinator(int slot, Level level) {
    NodeId coordinator = state.writeCoordinator(slot, level);
    return state.self().equals(coordinator) || leases.held(slot) != null ? null : coordinator;
  }

  private static List<Key> distinct(Iterable<Key> keys) {
    if (keys instanceof Set<Key> set) {
      return new ArrayList<>(set);
    }
    int expected = keys instanceof Collection<Key> all ? all.size() : 0;
    Set<Key> seen = new HashSet<>(2 * expected);
    List<Key> distinct = new ArrayList<>(expected);
    for (Key key : keys) {
      if (seen.add(key)) {
        distinct.add(key);
      }
    }
    return distinct;
  }

  @Override
  public LargeValues largeValues(Consistency consistency) {
    Level level = consistency.write();
    if (level.isSerial()) {
      return LargeValues.NEVER;
    }
    // with a single replica, even ONE has the lease
    boolean isOne = level == Level.Named.ONE || level == Level.Named.LOCAL_ONE;
    return !isOne && state.isLeased(level) ? LargeValues.MAJORITY : LargeValues.CLUSTER;
  }

  @Override
  public NewCollection newCollection(Key key, DataType type) {
    return local.keyspace().newCollection(key, type);
  }

  @Override
  public <T extends @Nullable Object> void transactInSteps(
      List<Key> keys, Consistency consistency, Transaction<T> work, Completion<T> done) {
    // the replicas fetch the source of a move from this node's copy
    NodeId other =
        work.kind() == Transaction.Kind.MOVES
            ? otherCoordinator(keys.getFirst().slot(), consistency.write())
            : null;
    if (other == null) {
      transactions.run(this, distinct(keys), consistency, KeyLocks.Kind.CLONE, work, done);
    } else {
      done.failure(new MovedException(other));
    }
  }

  /** Returns the component that runs multi-key transactions and serves those of other nodes. */
  public Transactions transactions() {
    return transactions;
  }

  /** See {@link CoordinatedWrites#importRecord}. */
  public void importRecord(WriteRecord record, Completion<Done> done) {
    coordinated.importRecord(record, waitPolicy.deadline(), done);
  }

  /** Sets the destination of the writes that are exported to the leaseholders of regions. */
  public void exportTo(Exports exports) {
    replication.exportTo(exports);
  }

  /** Returns the queues of the records that wait to be sent to the other replicas. */
  public ReplicaQueues queues() {
    return replication.queues();
  }

  /**
   * Renews and ends locks, and sends deferred records; to be called every 10 to 50 ms, by one
   * thread.
   */
  public void tick(long nowNanos) {
    transactions.tick(nowNanos);
    queues().tick(nowNanos);
  }

  /** Answers the replicas that fetch the clone of a large collection. */
  public CloneDelivery cloneDelivery() {
    return cloneDelivery;
  }

  /** Whether all writes that this node coordinates and that began before an epoch have ended. */
  public boolean isDoneBefore(long epoch) {
    return writes.areDoneBefore(epoch) && local.doubts().areEndedBefore(epoch);
  }

  /**
   * Whether all writes that this node began to send before an epoch have arrived at every replica,
   * or have become hints.
   */
  public boolean isDeliveredBefore(long epoch) {
    return replication.isDeliveredBefore(epoch) && local.doubts().areEndedBefore(epoch);
  }

  /** See {@link CoordinatedWrites#writeBacks}. */
  public long writeBacks() {
    return coordinated.writeBacks();
  }

  /** See {@link Replication#fallbackWrites}. */
  public long fallbackWrites() {
    return replication.fallbackWrites();
  }

  // Other operations.

  @Override
  public BatchLocks batchLocks(Level level) {
    return batchLocks;
  }

  @Override
  public boolean canLockAll() {
    return state.leader() != null;
  }

  @Override
  public <T extends @Nullable Object> void transactExclusively(
      Transaction<T> work, Completion<T> done) {
    NodeId leader = state.leader();
    if (leader == null) {
      done.failure(ClusterException.unavailable("no command can lock all keys of a cluster"));
      return;
    }
    if (!leader.equals(state.self())) {
      done.failure(new MovedException(leader));
      return;
    }
    state.gatherLeases();
    coordinated.transactExclusively(
        WriteAdmission.Request.ofAll(Level.Named.QUORUM, waitPolicy.deadline()), work, done);
  }

  @Override
  public void copies(
      Key key,
      Level writeCopies,
      @Nullable RowVersion version,
      int wanted,
      long timeoutMillis,
      Completion<Copies> done) {
    long now = local.nowMillis();
    List<NodeId> replicasOfLevel = state.replicasOfLevel(writeCopies, state.replicas(key.slot()));
    int had = availability.requirement(writeCopies, replicasOfLevel).total();
    new CopyCount(
            state, key, replicasOfLevel, had, version, wanted, entry -> entry.isExpired(now), done)
        .start(client, timers.deadlineIn(timeoutMillis));
  }

  @Override
  public void happened(Key key, KeyEvent event) {
    local.keyspace().happened(key, event);
  }

  @Override
  public void scan(
      int database, long cursor, int maxKeys, Consistency consistency, Completion<ScanChunk> done) {
    local.keyspace().scan(database, cursor, maxKeys, consistency, done);
  }

  @Override
  public long size(int database) {
    return local.keyspace().size(database);
  }
}
