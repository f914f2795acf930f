package dev.rondo.cluster.coordinator;

import dev.rondo.cluster.AllOf;
import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Completions;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.keyspace.Authority;
import dev.rondo.cluster.keyspace.LeaseEndedException;
import dev.rondo.cluster.keyspace.Level;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.cluster.keyspace.Update;
import dev.rondo.cluster.keyspace.WriteOrder;
import dev.rondo.cluster.peer.ClusterState;
import dev.rondo.cluster.peer.Requests;
import dev.rondo.cluster.peer.SlotLeases;
import dev.rondo.cluster.peer.SlotLeases.Lease;
import dev.rondo.cluster.quorum.WaitPolicy;
import dev.rondo.cluster.read.Reads;
import dev.rondo.cluster.replica.Actors;
import dev.rondo.cluster.replica.AppliedTransaction;
import dev.rondo.cluster.replica.ChangeGuard;
import dev.rondo.cluster.replica.Replica;
import dev.rondo.cluster.replica.RowWrite;
import dev.rondo.cluster.replication.UnconfirmedKeys;
import dev.rondo.cluster.replication.WriteRecord;
import dev.rondo.storage.Completion;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The writes that this node coordinates. Each waits until {@link Writes} allows it, for its
 * client's earlier writes, and for claims on its keys. Then it is applied to this node's copy, and
 * the result is sent to the other replicas. Thread-safe.
 */
public final class CoordinatedWrites {
  /** A write that waits longer for its turn starts again: a change of the ring may wait for it. */
  private static final long MAX_TURN_MILLIS = 100;

  /** A write has to start again when it is its turn. */
  private static final class EarlyException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    EarlyException() {
      super("an earlier write of the client is open", null, false, false);
    }
  }

  private final ClusterState state;
  private final Replica local;
  private final Requests requests;
  private final SlotLeases leases;
  private final UnconfirmedKeys unconfirmed;
  private final WaitPolicy waitPolicy;
  private final Reads reads;
  private final Writes writes;
  private final Replication replication;

  public CoordinatedWrites(
      ClusterState state,
      Requests requests,
      Replica local,
      SlotLeases leases,
      UnconfirmedKeys unconfirmed,
      WaitPolicy waitPolicy,
      Reads reads,
      Writes writes,
      Replication replication) {
    this.state = state;
    this.local = local;
    this.requests = requests;
    this.leases = leases;
    this.unconfirmed = unconfirmed;
    this.waitPolicy = waitPolicy;
    this.reads = reads;
    this.writes = writes;
    this.replication = replication;
  }

  /** Changes one key. */
  public <T extends @Nullable Object> void update(
      Writes.Request request, Update<T> update, Completion<T> done) {
    run(
        request,
        request.deadlineNanos(),
        update.turn(),
        update.needsElements(),
        done,
        (present, lease, guard, ended) -> apply(present, lease, update, ended));
  }

  /** Runs a transaction on the keys of a request. */
  public <T extends @Nullable Object> void transact(
      Writes.Request request, Transaction<T> work, Completion<T> done) {
    run(
        request,
        request.deadlineNanos(),
        work.turn(),
        true,
        done,
        (present, lease, guard, ended) ->
            transactAllowed(present, lease, guard, work, () -> end(work.turn()), ended));
  }

  /** Runs a transaction on all keys. */
  public <T extends @Nullable Object> void transactExclusively(
      Writes.Request request, Transaction<T> work, Completion<T> done) {
    run(
        request,
        request.deadlineNanos(),
        work.turn(),
        true,
        done,
        (present, lease, guard, ended) -> {
          Map<Key, UnconfirmedKeys.OpenWrite> open = new LinkedHashMap<>();
          local
              .writes()
              .applyExclusively(
                  work,
                  authority(present, lease),
                  new UsedKeys(unconfirmed, state, open, lease),
                  replicating(present, lease, open, () -> end(work.turn()), ended));
        });
  }

  private interface Allowed<T extends @Nullable Object> {
    void run(Writes.Request request, @Nullable Lease lease, ChangeGuard guard, Completion<T> done);
  }

  /**
   * @param waitUntilNanos the first deadline; a write that has waited gets a new one to replicate
   */
  private <T extends @Nullable Object> void run(
      Writes.Request request,
      long waitUntilNanos,
      WriteOrder.@Nullable Turn turn,
      boolean needsElements,
      Completion<T> done,
      Allowed<T> write) {
    Consumer<Completion<T>> again =
        then ->
            run(
                request.until(waitPolicy.deadline()),
                waitUntilNanos,
                turn,
                needsElements,
                then,
                write);
    Completion<T> repeating = local.claims().repeating(done, waitUntilNanos, again);
    if (turn == null || turn.isDue()) {
      writes.run(
          request, repeating, (lease, guard, ended) -> write.run(request, lease, guard, ended));
      return;
    }
    request.keys().forEach(key -> local.preload(key, needsElements));
    writes.run(
        request,
        Completions.orElseOn(
            EarlyException.class, repeating, early -> turn.whenDue(() -> again.accept(done))),
        (lease, guard, ended) ->
            inTurn(turn, () -> write.run(request, lease, guard, ended), ended));
  }

  private void inTurn(WriteOrder.Turn turn, Runnable write, Completion<?> ended) {
    AtomicBoolean isDecided = new AtomicBoolean();
    turn.whenDue(
        () -> {
          if (isDecided.compareAndSet(false, true)) {
            write.run();
          }
        });
    if (!isDecided.get()) {
      requests.later(
          MAX_TURN_MILLIS,
          () -> {
            if (isDecided.compareAndSet(false, true)) {
              ended.failure(new EarlyException());
            }
          });
    }
  }

  private static void end(WriteOrder.@Nullable Turn turn) {
    if (turn != null) {
      turn.end();
    }
  }

  /**
   * Runs a transaction that {@link Writes} has allowed.
   *
   * @param sent runs when its changes are applied here and on their way to the replicas
   */
  public <T extends @Nullable Object> void transactAllowed(
      Writes.Request request,
      @Nullable Lease lease,
      ChangeGuard guard,
      Transaction<T> work,
      Runnable sent,
      Completion<T> done) {
    Map<Key, UnconfirmedKeys.OpenWrite> open = new LinkedHashMap<>();
    request.keys().forEach(key -> open.put(key, unconfirmed.begin(key, lease)));
    local
        .writes()
        .applyAll(
            request.keys(),
            work,
            authority(request, lease),
            guard,
            replicating(request, lease, open, sent, done));
  }

  private Authority authority(Writes.Request request, @Nullable Lease lease) {
    return lease == null
        ? Authority.WITHOUT_LEASE
        : new LeaseAuthority(state, leases, writes, request, lease);
  }

  private <T extends @Nullable Object> void apply(
      Writes.Request request, @Nullable Lease lease, Update<T> update, Completion<T> done) {
    Key key = request.keys().get(0);
    UnconfirmedKeys.OpenWrite open = unconfirmed.begin(key, lease);
    long failedCommits = local.store().failedCommits();
    local
        .writes()
        .apply(
            key,
            update,
            authority(request, lease),
            new Completion<>() {
              @Override
              public void success(RowWrite<T> applied) {
                Entry written = applied.written();
                if (written == null) {
                  open.end(false);
                  answerConfirmed(request, request.keys(), lease, false, applied.result(), done);
                  return;
                }
                open.applied(written.clock());
                WriteRecord record =
                    WriteRecord.of(replication.rowOf(key, written, applied.delta()));
                replication.replicate(
                    new AppliedWrite<>(
                        AppliedWrite.Part.all(record),
                        request,
                        lease,
                        open,
                        applied.result(),
                        done),
                    failedCommits);
                end(update.turn());
              }

              @Override
              public void failure(Throwable cause) {
                abandon(key, open, cause);
                done.failure(cause);
              }
            });
  }

  /** Ends a write that has failed here. A failed commit does not show which changes are lost. */
  private void abandon(Key key, UnconfirmedKeys.OpenWrite open, Throwable cause) {
    if (cause instanceof StoreException e && e.kind() == StoreException.Kind.IO) {
      unconfirmed.doubt(key);
    }
    open.end(false);
  }

  /**
   * A completion that sends what a transaction did to the other replicas.
   *
   * @param open of the keys that it may have read or changed
   */
  private <T extends @Nullable Object> Completion<AppliedTransaction<T>> replicating(
      Writes.Request request,
      @Nullable Lease lease,
      Map<Key, UnconfirmedKeys.OpenWrite> open,
      Runnable sent,
      Completion<T> done) {
    long failedCommits = local.store().failedCommits();
    return new Completion<>() {
      @Override
      public void success(AppliedTransaction<T> applied) {
        open.forEach(
            (key, each) -> {
              Entry entry = applied.written().get(key);
              if (entry == null) {
                each.end(false);
              } else {
                each.applied(entry.clock());
              }
            });
        replicateAll(request, lease, applied, open, failedCommits, done);
        if (!applied.written().isEmpty()) {
          sent.run();
        }
      }

      @Override
      public void failure(Throwable cause) {
        open.forEach((key, each) -> abandon(key, each, cause));
        done.failure(cause);
      }
    };
  }

  /** Sends what a transaction did to the other replicas, as one record. */
  private <T extends @Nullable Object> void replicateAll(
      Writes.Request request,
      @Nullable Lease lease,
      AppliedTransaction<T> applied,
      Map<Key, UnconfirmedKeys.OpenWrite> open,
      long failedCommits,
      Completion<T> done) {
    List<AppliedWrite.Part> parts = replication.partsOf(applied);
    AllOf<T> all = new AllOf<>(parts.size() + 1, applied.result(), done);
    for (AppliedWrite.Part part : parts) {
      List<UnconfirmedKeys.OpenWrite> ofRows =
          part.rows().stream()
              .map(row -> open.getOrDefault(row.key(), UnconfirmedKeys.UNTRACKED))
              .toList();
      replication.replicate(
          new AppliedWrite<>(part, request, lease, UnconfirmedKeys.together(ofRows), true, all),
          failedCommits);
    }
    List<Key> onlyRead = new ArrayList<>(open.keySet());
    onlyRead.removeIf(applied.written()::containsKey);
    answerConfirmed(request, onlyRead, lease, !parts.isEmpty(), true, all);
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
    List<NodeId> replicas = state.replicas(request.slot());
    if (request.level().required(replicas.size()) == 1) {
      done.success(result);
      return;
    }
    if (lease == null) {
      // the request has read a majority, unless fallback nodes had to stand in
      if (hasWritten
          || request.level().isLocal()
          || state.hasMajority(replicas)
          || unconfirmed.among(keys).isEmpty()) {
        done.success(result);
      } else {
        done.failure(ClusterException.unconfirmed());
      }
      return;
    }
    Completion<T> honest =
        hasWritten
            ? Completions.of(done::success, cause -> done.failure(mayBeApplied(cause)))
            : done;
    AllOf<T> all = new AllOf<>(keys.size(), result, honest);
    for (Key key : keys) {
      if (unconfirmed.isListed(key)) {
        awaitMajority(request, key, lease, all);
      } else if (leases.isSettled(key.slot())) {
        all.success(true);
      } else {
        local.stored(
            key,
            false,
            Completions.<@Nullable Entry>then(
                all,
                mine -> {
                  if (CoordinatorTakeover.isOnlyFetched(mine)) {
                    awaitMajority(request, key, lease, all);
                  } else {
                    all.success(true);
                  }
                }));
      }
    }
  }

  /** Ends when a majority has a key's present entry, as a read of the holder does. */
  private void awaitMajority(
      Writes.Request request, Key key, Lease lease, Completion<Boolean> done) {
    reads.read(
        new Reads.Request(key, false, Level.Named.QUORUM, request.deadlineNanos()),
        Completions.<@Nullable Entry>then(
            done,
            stored -> {
              // another holder may have written the key without the entry that the result is based
              // on
              if (writes.isRenewed(request, lease, lease.lastTime())
                  || hasNoSuccessor(key, stored, lease)) {
                done.success(true);
              } else {
                done.failure(new LeaseEndedException());
              }
            }));
  }

  /**
   * The phase SWITCH ends a lease, but waits for the open writes before it gives another node one.
   *
   * @param stored the key's entry on a majority
   */
  private boolean hasNoSuccessor(Key key, @Nullable Entry stored, Lease lease) {
    return state.isSwitching(key.slot())
        && local.nextHybridTime() <= lease.lastTime()
        && stored != null
        && Actors.of(state.self()).madeLatest(stored.clock());
  }

  private static ClusterException mayBeApplied(Throwable cause) {
    String reason = cause instanceof LeaseEndedException ? "the lease ended" : cause.getMessage();
    return ClusterException.timeout(reason + "; the write may have been applied");
  }

  /**
   * Notes which keys an exclusive transaction uses.
   *
   * @param open receives them
   */
  private record UsedKeys(
      UnconfirmedKeys unconfirmed,
      ClusterState state,
      Map<Key, UnconfirmedKeys.OpenWrite> open,
      @Nullable Lease lease)
      implements ChangeGuard {
    @Override
    public void beforeUse(Key key) {
      open.computeIfAbsent(key, used -> unconfirmed.begin(used, lease));
    }

    /** There are no hints for this. */
    @Override
    public void beforeFlush() {
      List<NodeId> replicas = state.replicas(0);
      if (state.live(replicas).size() < replicas.size()) {
        throw ClusterException.unavailable("emptying a database needs every node");
      }
    }
  }
}
