package dev.rondo.cluster.request.coordinator;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.async.AllOf;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.EarlyReply;
import dev.rondo.cluster.data.keyspace.LeaseEndedException;
import dev.rondo.cluster.data.keyspace.RefusedException;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.cluster.data.keyspace.Update;
import dev.rondo.cluster.data.keyspace.WriteOrder;
import dev.rondo.cluster.data.keyspace.WritePermit;
import dev.rondo.cluster.data.replica.AppliedTransaction;
import dev.rondo.cluster.data.replica.ChangeGuard;
import dev.rondo.cluster.data.replica.Replica;
import dev.rondo.cluster.data.replica.RowWrite;
import dev.rondo.cluster.data.replication.UnconfirmedKeys;
import dev.rondo.cluster.data.replication.WriteRecord;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.SlotLeases;
import dev.rondo.cluster.network.peer.SlotLeases.Lease;
import dev.rondo.cluster.network.transport.KeyedRow;
import dev.rondo.cluster.request.read.MissingRows;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.Stage;
import dev.rondo.storage.StoreException;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.RowVersion;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The writes that this node coordinates. {@link WriteRetries} holds each write until it may run.
 * The write is then applied to this node's copy, and the result is sent to the other replicas.
 * Thread-safe.
 */
public final class CoordinatedWrites {
  private final ClusterState state;
  private final Replica local;
  private final SlotLeases leases;
  private final UnconfirmedKeys unconfirmed;
  private final LeasePermit.Leaseholder leaseholder;
  private final WriteRetries retries;
  private final Replication replication;
  private final LongAdder writeBacks = new LongAdder();

  public CoordinatedWrites(
      ClusterState state,
      Replica local,
      SlotLeases leases,
      UnconfirmedKeys unconfirmed,
      WriteAdmission writes,
      WriteRetries retries,
      Replication replication) {
    this.state = state;
    this.local = local;
    this.leases = leases;
    this.unconfirmed = unconfirmed;
    this.leaseholder =
        new LeasePermit.Leaseholder(
            state, local, leases, unconfirmed, new MissingRows(state, local, leases), writes);
    this.retries = retries;
    this.replication = replication;
  }

  /** How many rows this node has written back before it based a reply on them. */
  public long writeBacks() {
    return writeBacks.sum();
  }

  /** Changes one key. */
  public <T extends @Nullable Object> void update(
      WriteAdmission.Request request, Update<T> update, Completion<T> done) {
    ClientReply<T> client = new ClientReply<>(done);
    run(
        request,
        update.turn(),
        update.needsElements(),
        client,
        (present, lease, ended) ->
            local
                .writes()
                .apply(
                    present.keys().getFirst(),
                    update,
                    permit(present, lease),
                    new Applied<>(present, lease, update.turn(), RowWrite::result, client, ended)));
  }

  /**
   * Rewrites a key under a ballot of this term and replicates it to a majority. Nothing is written
   * if the key already has such a version, or if its absence is certain.
   *
   * @param done receives whether the key has a row
   */
  public void writeBack(Key key, Level level, long deadlineNanos, Completion<Boolean> done) {
    WriteAdmission.Request request =
        new WriteAdmission.Request(
            List.of(key), null, level, WriteAdmission.Mode.READ, deadlineNanos);
    retries.run(
        request,
        null,
        done,
        (present, lease, ended) -> {
          if (lease == null) {
            ended.failure(ClusterException.unavailable("most replicas cannot be reached"));
          } else {
            Completion<RowWrite<Boolean>> applied =
                new Applied<>(
                    present,
                    lease,
                    null,
                    write -> !write.basis().isEmpty() || write.isWriteBack(),
                    null,
                    ended);
            local.writes().writeBack(key, permit(present, lease), applied);
          }
        });
  }

  /**
   * Sends a record of another scope, which this node has merged, to the replicas under this node's
   * lease. After that, this leaseholder and all later ones have it, as they have a write of their
   * own.
   */
  public void importRecord(WriteRecord record, long deadlineNanos, Completion<Done> done) {
    WriteAdmission.Request request =
        new WriteAdmission.Request(
            List.of(record.rows().getFirst().key()),
            null,
            state.majority(),
            WriteAdmission.Mode.IMPORT,
            deadlineNanos);
    long failedCommits = local.store().failedCommits();
    retries.run(
        request,
        null,
        done,
        (present, lease, ended) ->
            replication.replicate(
                new AppliedWrite<>(
                    AppliedWrite.Part.all(record),
                    present,
                    lease,
                    true,
                    UnconfirmedKeys.UNTRACKED,
                    Done.DONE,
                    null,
                    ended),
                failedCommits));
  }

  /** Runs a transaction on the keys of a request. */
  public <T extends @Nullable Object> void transact(
      WriteAdmission.Request request, Transaction<T> work, Completion<T> done) {
    transact(request, work.turn(), _ -> work, () -> {}, done);
  }

  /** A transaction that depends on whether this node holds the lease of its slots. */
  public interface Work<T extends @Nullable Object> {
    Transaction<T> choose(boolean hasLease);
  }

  /**
   * Runs work on this node's copies of its keys, and replicates its changes.
   *
   * @param sent runs when the changes have been applied here and handed to replication
   */
  public <T extends @Nullable Object> void transact(
      WriteAdmission.Request request,
      WriteOrder.@Nullable Turn turn,
      Work<T> work,
      Runnable sent,
      Completion<T> done) {
    Runnable applied =
        () -> {
          sent.run();
          end(turn);
        };
    ClientReply<T> client = new ClientReply<>(done);
    run(
        request,
        turn,
        true,
        client,
        (present, lease, ended) -> {
          Map<Key, UnconfirmedKeys.OpenWrite> open = new LinkedHashMap<>();
          present.keys().forEach(key -> open.put(key, unconfirmed.begin(key, lease)));
          local
              .writes()
              .applyAll(
                  present.keys(),
                  work.choose(lease != null),
                  permit(present, lease),
                  replicating(present, lease, open, applied, client, ended));
        });
  }

  /** Runs a transaction on all keys. */
  public <T extends @Nullable Object> void transactExclusively(
      WriteAdmission.Request request, Transaction<T> work, Completion<T> done) {
    run(
        request,
        work.turn(),
        true,
        done,
        (present, lease, ended) -> {
          Map<Key, UnconfirmedKeys.OpenWrite> open = new LinkedHashMap<>();
          local
              .writes()
              .applyExclusively(
                  work,
                  permit(present, lease),
                  new UsedKeys(unconfirmed, state, open, lease),
                  replicating(present, lease, open, () -> end(work.turn()), null, ended));
        });
  }

  private <T extends @Nullable Object> void run(
      WriteAdmission.Request request,
      WriteOrder.@Nullable Turn turn,
      boolean needsElements,
      Completion<T> done,
      WriteRetries.Attempt<T> attempt) {
    if (turn != null && !turn.isDue()) {
      request.keys().forEach(key -> local.preload(key, needsElements));
    }
    retries.run(request, turn, done, attempt);
  }

  private static void end(WriteOrder.@Nullable Turn turn) {
    if (turn != null) {
      turn.end();
    }
  }

  private WritePermit permit(WriteAdmission.Request request, @Nullable Lease lease) {
    return lease == null
        ? WritePermit.withoutLease(state.region())
        : leaseholder.permit(request, lease);
  }

  /**
   * Replicates the result of a single-key write. The write is tracked in {@link UnconfirmedKeys}
   * from the creation of this object, which precedes the change of the row.
   */
  private final class Applied<T extends @Nullable Object> implements Completion<RowWrite<T>> {
    private final WriteAdmission.Request request;
    private final @Nullable Lease lease;
    private final WriteOrder.@Nullable Turn turn;
    private final Function<RowWrite<T>, T> result;
    private final @Nullable ClientReply<T> client;
    private final Completion<T> done;
    private final UnconfirmedKeys.OpenWrite open;
    private final long failedCommits = local.store().failedCommits();

    Applied(
        WriteAdmission.Request request,
        @Nullable Lease lease,
        WriteOrder.@Nullable Turn turn,
        Function<RowWrite<T>, T> result,
        @Nullable ClientReply<T> client,
        Completion<T> done) {
      this.client = client;
      this.request = request;
      this.lease = lease;
      this.turn = turn;
      this.result = result;
      this.done = done;
      this.open = unconfirmed.begin(request.keys().getFirst(), lease);
    }

    @Override
    public void success(RowWrite<T> applied) {
      Key key = request.keys().getFirst();
      Entry written = applied.written();
      Completion<T> reply = refusing(applied.refusal(), done);
      if (written == null) {
        open.end(false);
        answerConfirmed(
            request, Map.of(key, applied.basis()), lease, false, result.apply(applied), reply);
        return;
      }
      open.applied(written.version());
      if (applied.isWriteBackForReply()) {
        writeBacks.increment();
      }
      WriteRecord record = WriteRecord.of(replication.rowOf(key, written, applied.delta()));
      AppliedWrite<T> write =
          new AppliedWrite<>(
              AppliedWrite.Part.all(record, applied.dependencies()),
              applied.isWriteBack() ? request.asWriteBack() : request,
              lease,
              isLeased(request, lease),
              open,
              result.apply(applied),
              null,
              applied.isWriteBack() && !applied.addsNotes() ? withoutEffect(reply) : reply);
      replicate(write, applied.isWriteBack() ? null : client, write.result(), failedCommits);
      if (!applied.isWriteBack()) {
        end(turn);
      }
    }

    @Override
    public void enters(Stage stage) {
      done.enters(stage);
    }

    @Override
    public void failure(Throwable cause) {
      abandon(open, cause);
      done.failure(cause);
    }
  }

  /**
   * @param client may be answered early with {@code result}; null if its reply needs more than this
   *     write
   */
  private <T extends @Nullable Object> void replicate(
      AppliedWrite<?> write, @Nullable ClientReply<T> client, T result, long failedCommits) {
    // the reply is made last, because it lets the client's next write run, whose record must follow
    EarlyReply early =
        client == null || !write.isLeased()
            ? null
            : client.hold(node -> replication.isCompletedBy(node, write.request()));
    replication.replicate(early == null ? write : write.carrying(early), failedCommits);
    if (client != null && early != null) {
      client.answerEarly(result);
    }
  }

  private boolean isLeased(WriteAdmission.Request request, @Nullable Lease lease) {
    return lease != null && request.isLeased(state);
  }

  /** A completion that replies with a refusal, if there is one, instead of the result. */
  private static <T extends @Nullable Object> Completion<T> refusing(
      @Nullable RefusedException refusal, Completion<T> done) {
    return refusal == null ? done : Completions.then(done, _ -> done.failure(refusal));
  }

  /**
   * Makes the failure of a write-back retryable. A request that has only written rows back has
   * changed nothing that clients see, so it may start again.
   */
  private static <T extends @Nullable Object> Completion<T> withoutEffect(Completion<T> done) {
    return Completions.of(done::success, _ -> done.failure(unconfirmed()));
  }

  private static LeaseEndedException unconfirmed() {
    return new LeaseEndedException(String.valueOf(ClusterException.unconfirmed().getMessage()));
  }

  /**
   * Ends a write that has failed on this node. A failed commit does not show which changes are
   * lost, so after an I/O error the key counts as possibly written.
   */
  private void abandon(UnconfirmedKeys.OpenWrite open, Throwable cause) {
    if (cause instanceof StoreException e && e.kind() == StoreException.Kind.IO) {
      open.mayHaveMade(local.nextHybridTime());
    }
    open.end(false);
  }

  /**
   * Returns a completion that sends the changes of a transaction to the other replicas.
   *
   * @param open the tracked write of each key that the transaction may have read or changed
   */
  private <T extends @Nullable Object> Completion<AppliedTransaction<T>> replicating(
      WriteAdmission.Request request,
      @Nullable Lease lease,
      Map<Key, UnconfirmedKeys.OpenWrite> open,
      Runnable sent,
      @Nullable ClientReply<T> client,
      Completion<T> done) {
    long failedCommits = local.store().failedCommits();
    return Completions.of(
        applied -> {
          open.forEach((key, each) -> {
            Entry entry = applied.written().get(key);
            if (entry == null) {
              each.end(false);
            } else {
              each.applied(entry.version());
            }
          });
          replicateAll(request, lease, applied, open, failedCommits, client, done);
          if (applied.hasEffect()) {
            sent.run();
          }
        },
        cause -> {
          open.forEach((_, each) -> abandon(each, cause));
          done.failure(cause);
        });
  }

  /** Sends what a transaction did to the other replicas, as one record. */
  private <T extends @Nullable Object> void replicateAll(
      WriteAdmission.Request request,
      @Nullable Lease lease,
      AppliedTransaction<T> applied,
      Map<Key, UnconfirmedKeys.OpenWrite> open,
      long failedCommits,
      @Nullable ClientReply<T> client,
      Completion<T> done) {
    writeBacks.add(applied.writeBacks());
    List<AppliedWrite.Part> parts =
        replication.partsOf(applied, request.mode() == WriteAdmission.Mode.ATOMIC);
    Completion<T> reply = refusing(applied.refusal(), done);
    boolean onlyWritesBack = !applied.hasEffect() && !parts.isEmpty();
    AllOf<T> all =
        new AllOf<>(
            parts.size() + 1, applied.result(), onlyWritesBack ? withoutEffect(reply) : reply);
    // a replica stores an atomic record only if it has the versions that the work has read
    boolean isRecord =
        request.mode() == WriteAdmission.Mode.ATOMIC && applied.hasEffect() && !parts.isEmpty();
    Map<Key, RowVersion> read = isRecord ? Map.of() : applied.read();
    boolean isAll = parts.size() == 1 && read.isEmpty() && applied.hasEffect();
    for (AppliedWrite.Part part : parts) {
      List<UnconfirmedKeys.OpenWrite> ofRows = new ArrayList<>(part.rows().size());
      for (KeyedRow row : part.rows()) {
        ofRows.add(open.getOrDefault(row.key(), UnconfirmedKeys.UNTRACKED));
      }
      replicate(
          new AppliedWrite<>(
              part,
              onlyWritesBack ? request.asWriteBack() : request,
              lease,
              isLeased(request, lease),
              UnconfirmedKeys.together(ofRows),
              Done.DONE,
              null,
              all),
          isAll ? client : null,
          applied.result(),
          failedCommits);
    }
    answerConfirmed(request, read, lease, applied.hasEffect(), Done.DONE, all);
  }

  /**
   * Returns a result that depends on versions of some keys, once a majority has these. For example,
   * SET NX must not be refused because of a value that a failure could undo.
   *
   * @param read the versions of the keys that were read and not written
   * @param hasWritten whether the request changed other keys, so that it cannot be retried
   */
  private <T extends @Nullable Object> void answerConfirmed(
      WriteAdmission.Request request,
      Map<Key, RowVersion> read,
      @Nullable Lease lease,
      boolean hasWritten,
      T result,
      Completion<T> done) {
    List<NodeId> replicas = state.replicas(request.slot());
    if (request.level().required(replicas.size()) == 1
        || (lease != null && !request.isLeased(state))) {
      done.success(result);
      return;
    }
    if (lease == null) {
      // the request has read a majority, unless fallback nodes had to stand in
      if (hasWritten
          || (request.level().isLocal() && state.region() == 0)
          || state.hasMajority(replicas)
          || read.keySet().stream().noneMatch(unconfirmed::isListed)) {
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
    AllOf<T> all = new AllOf<>(read.size(), result, honest);
    read.forEach((key, version) -> awaitMajority(request, key, version, lease, all));
  }

  /** Completes when a majority has confirmed a version that this node wrote in the current term. */
  private void awaitMajority(
      WriteAdmission.Request request,
      Key key,
      RowVersion version,
      Lease lease,
      Completion<Done> done) {
    switch (unconfirmed.verdict(
        key,
        version,
        request.deadlineNanos(),
        () -> awaitMajority(request, key, version, lease, done),
        () -> done.failure(ClusterException.unconfirmed()))) {
      case CONFIRMED -> {
        // in a later term, the write that has a majority may be based on another leaseholder's
        if (leases.term(key.slot()) <= lease.number() || state.isSwitching(key.slot())) {
          done.success(Done.DONE);
        } else {
          done.failure(new LeaseEndedException());
        }
      }
      case WAITS -> {
        // continues when the write has ended
      }
      case DOUBTFUL -> done.failure(unconfirmed());
    }
  }

  private static ClusterException mayBeApplied(Throwable cause) {
    String reason = cause instanceof LeaseEndedException ? "the lease ended" : cause.getMessage();
    return ClusterException.timeout(reason + "; the write may have been applied");
  }

  /**
   * Begins a tracked write for each key that an exclusive transaction uses.
   *
   * @param open receives the tracked writes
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

    /** A flush cannot be stored as a hint, so every replica must be live. */
    @Override
    public void beforeFlush() {
      List<NodeId> replicas = state.replicas(0);
      if (state.live(replicas).size() < replicas.size()) {
        throw ClusterException.unavailable("emptying a database needs every node");
      }
      if (state.isMoving()) {
        throw ClusterException.unavailable(
            "a transaction cannot empty a database while slots move");
      }
    }
  }
}
