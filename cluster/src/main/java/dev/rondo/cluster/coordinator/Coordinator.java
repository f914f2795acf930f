package dev.rondo.cluster.coordinator;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.coordinator.SlotLeases.Lease;
import dev.rondo.cluster.keyspace.Authority;
import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.Copies;
import dev.rondo.cluster.keyspace.KeyEvent;
import dev.rondo.cluster.keyspace.Keyspace;
import dev.rondo.cluster.keyspace.LeaseEndedException;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.keyspace.NewCollection;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.keyspace.Update;
import dev.rondo.cluster.replica.AppliedTransaction;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.replica.RowWrite;
import dev.rondo.storage.Completion;
import dev.rondo.storage.entry.DataType;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.store.ScanPage;
import dev.rondo.storage.version.VectorClock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The keyspace of a cluster. Any node reads any key; see {@link Reads}. Writes of a key run on the
 * coordinator of its slot ({@link ClusterState#writeCoordinator(int, Level)}), to which the server
 * module forwards the command. {@link Writes} decides whether this node may coordinate a write;
 * then it applies the write to its own copy, and sends the result to the other replicas.
 */
public final class Coordinator implements Keyspace {
  private final ClusterState state;
  private final Replica local;
  private final Requests requests;
  private final ReplicaClient client;
  private final int replicas;
  private final ReplicaAvailability availability;
  private final SlotLeases leases;
  private final UnconfirmedKeys unconfirmed;
  private final WaitPolicy waitPolicy;
  private final Reads reads;
  private final Writes writes;
  private final CopyDelivery copyDelivery;
  private final Replication replication;
  private final KeyQueue detachedWrites = new KeyQueue();

  /** One that works without leases; see the other constructor. */
  public Coordinator(
      ClusterState state,
      Replica local,
      Requests requests,
      Hints hints,
      CoordinatorSettings settings,
      int replicas) {
    this(
        state,
        local,
        requests,
        hints,
        settings,
        replicas,
        SlotLeases.NONE,
        new UnconfirmedKeys(local, SlotLeases.NONE));
  }

  /**
   * @param replicas N
   * @param unconfirmed shared with {@link ReplicaService}
   */
  public Coordinator(
      ClusterState state,
      Replica local,
      Requests requests,
      Hints hints,
      CoordinatorSettings settings,
      int replicas,
      SlotLeases leases,
      UnconfirmedKeys unconfirmed) {
    this.state = state;
    this.local = local;
    this.requests = requests;
    this.client = new ReplicaClient(state, local, requests);
    this.replicas = replicas;
    this.availability = new ReplicaAvailability(state, requests, settings.sloppy());
    this.leases = leases;
    this.unconfirmed = unconfirmed;
    this.copyDelivery = new CopyDelivery(state, requests, client, unconfirmed);
    this.waitPolicy = new WaitPolicy(state, requests, settings.requestTimeoutMillis());
    this.reads =
        new Reads(
            state,
            local,
            requests,
            client,
            availability,
            leases,
            unconfirmed,
            settings,
            waitPolicy);
    this.writes =
        new Writes(
            state,
            requests,
            availability,
            leases,
            new CoordinatorTakeover(state, local, leases, client, reads::read),
            waitPolicy);
    this.replication =
        new Replication(
            state,
            requests,
            client,
            hints,
            settings.sloppy(),
            availability,
            leases,
            unconfirmed,
            writes);
  }

  @Override
  public int replicas() {
    return replicas;
  }

  /** The deadline of a request that begins now. */
  long deadline() {
    return waitPolicy.deadline();
  }

  Replication replication() {
    return replication;
  }

  /** The order of the {@link MultiSlotTransaction}s that change what they have read. */
  KeyQueue detachedWrites() {
    return detachedWrites;
  }

  // Reads.

  @Override
  public void read(
      Key key, boolean needsElements, Consistency consistency, Completion<@Nullable Entry> done) {
    reads.readLive(new Reads.Request(key, needsElements, consistency.read(), deadline()), done);
  }

  /** Reads the stored entry of a key; it may be used until the completion returns. */
  void readStored(Reads.Request request, Completion<@Nullable Entry> done) {
    reads.read(request, done);
  }

  // Writes.

  @Override
  public <T extends @Nullable Object> void update(
      Key key, Consistency consistency, Update<T> update, Completion<T> done) {
    Writes.Request request =
        new Writes.Request(List.of(key), null, consistency.write(), deadline());
    writes.run(
        request,
        local.claims().repeating(done, () -> update(key, consistency, update, done)),
        (lease, ended) -> apply(request, lease, update, ended));
  }

  private <T extends @Nullable Object> void apply(
      Writes.Request request, @Nullable Lease lease, Update<T> update, Completion<T> done) {
    Key key = request.keys().get(0);
    UnconfirmedKeys.OpenWrite open = unconfirmed.begin(key, lease);
    local.apply(
        key,
        update,
        whileLeased(request, lease),
        new Completion<>() {
          @Override
          public void success(RowWrite<T> applied) {
            Entry written = applied.written();
            if (written == null) {
              open.end();
              answerConfirmed(request, request.keys(), lease, false, applied.result(), done);
              return;
            }
            open.applied(written.clock());
            replication.replicate(
                client,
                key,
                replication.encoded(key, written, applied.delta()),
                request,
                lease,
                open,
                state.self(),
                Completions.map(done, reached -> applied.result()));
          }

          @Override
          public void failure(Throwable cause) {
            open.end();
            done.failure(cause);
          }
        });
  }

  @Override
  public <T extends @Nullable Object> void transact(
      Iterable<Key> keys, Consistency consistency, Transaction<T> work, Completion<T> done) {
    List<Key> named = distinct(keys);
    if (named.isEmpty()) {
      local.transact(named, Consistency.ONE, work, done);
      return;
    }
    int slot = named.get(0).slot();
    boolean haveOneCoordinator = haveOneCoordinator(named);
    boolean isCoordinated =
        leases.areUsed(slot)
            || state.self().equals(state.writeCoordinator(slot, consistency.write()));
    boolean needsCoordinator = work.isIsolated() && named.size() > 1;
    if (needsCoordinator && !(haveOneCoordinator && isCoordinated)) {
      NodeId coordinator = state.writeCoordinator(slot, consistency.write());
      done.failure(
          haveOneCoordinator && coordinator != null
              ? new MovedException(coordinator)
              : new ClusterException(
                  ClusterException.Kind.UNAVAILABLE, "the keys have no common coordinator"));
      return;
    }
    if (!haveOneCoordinator && consistency.write() == Level.Named.SERIAL) {
      done.failure(
          new ClusterException(
              ClusterException.Kind.TOO_FEW_REPLICAS, "write=SERIAL needs keys of one slot"));
      return;
    }
    if (!haveOneCoordinator || !isCoordinated) {
      transactOnMajorities(named, consistency, work, null, deadline(), done);
      return;
    }
    Writes.Request request = Writes.Request.of(named, consistency.write(), deadline());
    Completion<T> repeating =
        local.claims().repeating(done, () -> transact(named, consistency, work, done));
    writes.run(
        request,
        needsCoordinator
            ? repeating
            : Completions.orElseOn(
                MovedException.class,
                repeating,
                moved ->
                    transactOnMajorities(
                        named,
                        consistency,
                        work,
                        work.isBoundHere() ? null : moved,
                        request.deadlineNanos(),
                        done)),
        (lease, ended) -> applyAll(request, lease, work, ended));
  }

  /**
   * @param moved the failure of a transaction that writes; null if it may write
   */
  private <T extends @Nullable Object> void transactOnMajorities(
      List<Key> keys,
      Consistency consistency,
      Transaction<T> work,
      @Nullable MovedException moved,
      long deadlineNanos,
      Completion<T> done) {
    new MultiSlotTransaction<>(
            this,
            client,
            keys,
            atLeastMajorities(consistency),
            work,
            moved,
            deadlineNanos,
            writes.counted(
                local.claims().repeating(done, () -> transact(keys, consistency, work, done))))
        .start();
  }

  /**
   * The levels of a transaction without a single coordinator: majorities at least, if only of one
   * data centre.
   */
  private Consistency atLeastMajorities(Consistency asked) {
    return new Consistency(asked.read().orMajority(replicas), asked.write().orMajority(replicas));
  }

  private boolean haveOneCoordinator(List<Key> keys) {
    return state.keepsTogether() || keys.stream().allMatch(key -> key.slot() == keys.get(0).slot());
  }

  private static List<Key> distinct(Iterable<Key> keys) {
    if (keys instanceof Set<Key> set) {
      return List.copyOf(set);
    }
    Set<Key> distinct = new LinkedHashSet<>();
    keys.forEach(distinct::add);
    return List.copyOf(distinct);
  }

  private <T extends @Nullable Object> void applyAll(
      Writes.Request request, @Nullable Lease lease, Transaction<T> work, Completion<T> done) {
    Map<Key, UnconfirmedKeys.OpenWrite> open = new HashMap<>();
    request.keys().forEach(key -> open.put(key, unconfirmed.begin(key, lease)));
    local.applyAll(
        request.keys(), work, whileLeased(request, lease), replicating(request, lease, open, done));
  }

  /**
   * A completion that sends what a transaction did to the other replicas.
   *
   * @param open of the keys that it may have changed
   */
  private <T extends @Nullable Object> Completion<AppliedTransaction<T>> replicating(
      Writes.Request request,
      @Nullable Lease lease,
      Map<Key, UnconfirmedKeys.OpenWrite> open,
      Completion<T> done) {
    return new Completion<>() {
      @Override
      public void success(AppliedTransaction<T> applied) {
        open.forEach(
            (key, each) -> {
              Entry entry = applied.written().get(key);
              if (entry == null) {
                each.end();
              } else {
                each.applied(entry.clock());
              }
            });
        replicateAll(request, lease, applied, open, done);
      }

      @Override
      public void failure(Throwable cause) {
        open.values().forEach(UnconfirmedKeys.OpenWrite::end);
        done.failure(cause);
      }
    };
  }

  /** Sends what a transaction did to the other replicas, to each in one message. */
  private <T extends @Nullable Object> void replicateAll(
      Writes.Request request,
      @Nullable Lease lease,
      AppliedTransaction<T> applied,
      Map<Key, UnconfirmedKeys.OpenWrite> open,
      Completion<T> done) {
    Map<Key, EncodedEntry> written = replication.encoded(applied);
    List<NodeId> flushing = applied.flushed().isEmpty() ? List.of() : otherReplicas(request);
    TransactionWriter writer = new TransactionWriter(client, state, applied.flushed(), written);
    AllOf<T> all = new AllOf<>(written.size() + flushing.size() + 1, applied.result(), done);
    written.forEach(
        (key, entry) ->
            replication.replicate(
                writer,
                key,
                entry,
                request,
                lease,
                open.getOrDefault(key, UnconfirmedKeys.UNTRACKED),
                state.self(),
                all));
    long number = WriteOperation.leaseNumber(lease, !request.level().isLocal());
    writer.send(flushing, number, request.deadlineNanos(), all);
    List<Key> onlyRead = new ArrayList<>(request.keys());
    onlyRead.removeIf(written::containsKey);
    answerConfirmed(
        request, onlyRead, lease, !written.isEmpty() || !applied.flushed().isEmpty(), true, all);
  }

  private List<NodeId> otherReplicas(Writes.Request request) {
    return state.replicas(request.slot()).stream()
        .filter(node -> !node.equals(state.self()))
        .toList();
  }

  /**
   * Returns a result that depends on the present entries of some keys, once a majority has these.
   * For example, SET NX must not be refused because of a value that a failure could undo.
   *
   * @param keys that were read and not written
   * @param hasWritten whether the request changed other keys, so that it cannot be repeated
   */
  private <T extends @Nullable Object> void answerConfirmed(
      Writes.Request request,
      List<Key> keys,
      @Nullable Lease lease,
      boolean hasWritten,
      T result,
      Completion<T> done) {
    if (lease == null || request.level().required(state.replicas(request.slot()).size()) == 1) {
      done.success(result);
      return;
    }
    List<Key> doubtful = unconfirmed.among(keys);
    AllOf<T> all = new AllOf<>(doubtful.size(), result, done);
    for (Key key : doubtful) {
      // a read of the holder waits for the same reason
      reads.read(
          new Reads.Request(key, false, Level.Named.QUORUM, request.deadlineNanos()),
          Completions.<@Nullable Entry>then(
              all,
              stored -> {
                // another holder may have written the key without the entry that the result is
                // based on
                if (writes.isRenewed(request, lease, lease.lastTime())) {
                  all.success(true);
                } else if (hasWritten) {
                  all.failure(
                      new ClusterException(
                          ClusterException.Kind.TIMEOUT,
                          "the lease ended; the write may have been applied"));
                } else {
                  all.failure(new LeaseEndedException());
                }
              }));
    }
  }

  /** A write may have a hybrid time only while this node holds the lease. */
  private Authority whileLeased(Writes.Request request, @Nullable Lease lease) {
    if (lease == null) {
      return Authority.WITHOUT_LEASE;
    }
    int replicas = state.replicas(request.slot()).size();
    boolean reachesMajority = 2 * request.level().required(replicas) > replicas;
    return new Authority() {
      @Override
      public boolean allows(long hybridTime) {
        return hybridTime <= lease.lastTime() || writes.isRenewed(request, lease, hybridTime);
      }

      @Override
      public long supersedesUpTo() {
        return reachesMajority ? lease.number() : 0;
      }

      @Override
      public long since() {
        return leases.heldSince();
      }
    };
  }

  @Override
  public boolean worksInSteps(Consistency consistency) {
    return local.usesCopyOffers() && consistency.write() != Level.Named.SERIAL;
  }

  @Override
  public NewCollection newCollection(Key key, DataType type) {
    return local.newCollection(key, type);
  }

  @Override
  public <T extends @Nullable Object> void transactInSteps(
      List<Key> keys, Consistency consistency, Transaction<T> work, Completion<T> done) {
    List<Key> named = distinct(keys);
    NodeId coordinator = state.writeCoordinator(named.get(0).slot(), consistency.write());
    if (named.size() > 1
        && haveOneCoordinator(named)
        && coordinator != null
        && !coordinator.equals(state.self())) {
      done.failure(new MovedException(coordinator)); // only there their writers wait
      return;
    }
    new CopyTransaction<>(this, state, client, named, atLeastMajorities(consistency), work, done)
        .start();
  }

  /** Answers the replicas that fetch the copy of a large collection. */
  public CopyDelivery copyDelivery() {
    return copyDelivery;
  }

  /** Whether all writes that this node coordinates and that began before an epoch have ended. */
  public boolean isDoneBefore(long epoch) {
    return writes.areDoneBefore(epoch);
  }

  /**
   * Whether all writes that this node began to send before an epoch have arrived at every replica,
   * or have become hints.
   */
  public boolean isDeliveredBefore(long epoch) {
    return replication.isDeliveredBefore(epoch);
  }

  // The rest.

  /** Needs a ring that {@linkplain ClusterState#keepsTogether keeps all slots together}. */
  @Override
  public <T extends @Nullable Object> void transactExclusively(
      Transaction<T> work, Completion<T> done) {
    if (!state.keepsTogether()) {
      done.failure(
          new ClusterException(
              ClusterException.Kind.UNAVAILABLE, "no command can lock all keys of a cluster"));
      return;
    }
    Writes.Request request = Writes.Request.ofAll(Level.Named.QUORUM, deadline());
    writes.run(
        request,
        local.claims().repeating(done, () -> transactExclusively(work, done)),
        (lease, ended) -> {
          Map<Key, UnconfirmedKeys.OpenWrite> open = new HashMap<>();
          local.applyExclusively(
              work,
              whileLeased(request, lease),
              new Changing(unconfirmed, state, open, lease),
              replicating(request, lease, open, ended));
        });
  }

  /**
   * Notes which keys an exclusive transaction changes.
   *
   * @param open receives them
   */
  private record Changing(
      UnconfirmedKeys unconfirmed,
      ClusterState state,
      Map<Key, UnconfirmedKeys.OpenWrite> open,
      @Nullable Lease lease)
      implements Replica.ChangeGuard {
    @Override
    public void beforeChange(Key key) {
      open.computeIfAbsent(key, changed -> unconfirmed.begin(changed, lease));
    }

    /** There are no hints for this. */
    @Override
    public void beforeFlush() {
      List<NodeId> replicas = state.replicas(0);
      if (state.live(replicas).size() < replicas.size()) {
        throw new ClusterException(
            ClusterException.Kind.UNAVAILABLE, "emptying a database needs every node");
      }
    }
  }

  @Override
  public void copies(
      Key key,
      Level writeCopies,
      @Nullable VectorClock version,
      int wanted,
      long timeoutMillis,
      Completion<Copies> done) {
    long now = local.nowMillis();
    List<NodeId> replicasOfLevel = state.replicasOfLevel(writeCopies, state.replicas(key.slot()));
    int had = availability.requirement(writeCopies, replicasOfLevel).total();
    new CopyCount(
            state, key, replicasOfLevel, had, version, wanted, entry -> entry.isExpired(now), done)
        .start(client, requests.deadlineIn(timeoutMillis));
  }

  @Override
  public void happened(Key key, KeyEvent event) {
    local.happened(key, event);
  }

  @Override
  public void scan(int database, long cursor, int maxKeys, Completion<ScanPage> done) {
    local.scan(database, cursor, maxKeys, done);
  }

  @Override
  public long size(int database) {
    return local.size(database);
  }

  @Override
  public long sizeWithExpiry(int database) {
    return local.sizeWithExpiry(database);
  }
}
