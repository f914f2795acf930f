package dev.rondo.cluster.request.coordinator;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Level;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.async.Completions;
import dev.rondo.cluster.async.EarlyReply;
import dev.rondo.cluster.data.replica.Dependencies;
import dev.rondo.cluster.data.replication.BatchCodec;
import dev.rondo.cluster.data.replication.UnconfirmedKeys;
import dev.rondo.cluster.data.replication.WriteRecord;
import dev.rondo.cluster.network.peer.ClusterState;
import dev.rondo.cluster.network.peer.SlotLeases.Lease;
import dev.rondo.cluster.network.transport.KeyedRow;
import dev.rondo.cluster.network.transport.WriteMessages;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.EntryDeltaCodec;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A write that this node has applied, and whose reply waits for the replicas.
 *
 * @param lease the lease under which the write was applied; null if there was none
 * @param isLeased whether the write has a ballot; if not, it is a weak write
 * @param open is notified when a majority of the replicas has the version
 * @param earlyReply the reply, if the record may carry it to the client's node
 * @param done receives the result when the request's level is met, else a failure of kind TIMEOUT
 */
record AppliedWrite<T extends @Nullable Object>(
    Part part,
    WriteAdmission.Request request,
    @Nullable Lease lease,
    boolean isLeased,
    UnconfirmedKeys.OpenWrite open,
    T result,
    @Nullable EarlyReply earlyReply,
    Completion<T> done) {
  static final String NO_MAJORITY =
      "most replicas cannot be reached; the write may have been applied";

  private static final Completion<Done> NO_CLIENT = Completions.always(() -> {});

  /**
   * A record, and those of its rows that have one placement. Each replica receives the whole
   * record; fallback nodes and hints take the rows one by one.
   */
  record Part(WriteRecord record, List<KeyedRow> rows, Dependencies dependencies) {
    static Part all(WriteRecord record) {
      return all(record, Dependencies.NONE);
    }

    static Part all(WriteRecord record, Dependencies dependencies) {
      return new Part(record, record.rows(), dependencies);
    }

    /** Returns the record as it may be sent now. */
    WriteRecord toSend() {
      return dependencies.areConfirmed() ? record : record.after(dependencies);
    }

    boolean hasDelta() {
      return Lists.any(rows, row -> EntryDeltaCodec.isDelta(row.bytes()));
    }
  }

  AppliedWrite<T> carrying(EarlyReply reply) {
    return new AppliedWrite<>(part, request, lease, isLeased, open, result, reply, done);
  }

  /** Returns what the delivery still needs of a write that has been answered. */
  AppliedWrite<Done> withoutClient() {
    return new AppliedWrite<>(part, request, lease, isLeased, open, Done.DONE, null, NO_CLIENT);
  }

  /** Returns the slot of the first row, or a slot of the request if the write has no rows. */
  int slot() {
    return part.rows().isEmpty() ? request.slot() : part.rows().getFirst().key().slot();
  }

  /**
   * Returns the level that the write must reach. A flush cannot be stored as a hint, so every
   * replica must confirm it.
   */
  Level level() {
    return flushes() ? Level.Named.ALL : request.level();
  }

  boolean isSloppy() {
    return !flushes()
        && request.mode() == WriteAdmission.Mode.SLOPPY
        && part.dependencies().doubts().isEmpty();
  }

  boolean isPrompt() {
    return request.mode() == WriteAdmission.Mode.LEASED_PROMPTLY;
  }

  boolean isHidden() {
    return request.mode() == WriteAdmission.Mode.LEASED_HIDDEN;
  }

  private boolean flushes() {
    return !part.record().flushed().isEmpty();
  }

  /**
   * Returns the lease number that replicas check (see {@link WriteMessages.Write}). A weak write
   * names no lease, so no replica refuses it.
   */
  long leaseNumber(ClusterState scope) {
    if (lease != null && isLeased) {
      return lease.number();
    }
    return request.level().isLocal() && scope.region() == 0
        ? WriteMessages.Write.NO_CLIENT
        : WriteMessages.Write.WITHOUT_LEASE;
  }

  BatchCodec.Item item(ClusterState scope) {
    return new BatchCodec.Item(leaseNumber(scope), part.toSend());
  }

  void succeed() {
    done.success(result);
  }

  /**
   * Returns the weak write that replaces this leased write after fallback nodes have taken it in
   * place of a majority. The result is empty if the write cannot be rewritten.
   */
  Optional<WeakRewrite> weakRewrite(ClusterState state) {
    return WeakRewrite.of(
        state.leasedActor(),
        Objects.requireNonNull(lease),
        request,
        part.rows(),
        Completions.of(_ -> succeed(), _ -> fail(NO_MAJORITY)));
  }

  /** Fails the write without sending it, because a failed commit may have lost its version here. */
  void giveUp() {
    open.end(false);
    fail("the disk has failed; the write may have been applied");
  }

  void fail(String message) {
    done.failure(ClusterException.timeout(message));
  }
}
