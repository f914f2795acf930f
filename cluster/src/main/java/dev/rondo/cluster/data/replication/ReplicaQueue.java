package dev.rondo.cluster.data.replication;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.Batcher;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The records for one replica, in the order in which event loops added them. The latest records
 * form an open batch, which is sent when it is <i>due</i>. Guarded by its {@link ReplicaQueues},
 * except for {@link #ended} and {@link #forwarded}.
 */
final class ReplicaQueue {
  /** How long records are deferred. A replica that confirms within this time counts as prompt. */
  static final long DEFERRAL_NANOS = 10_000_000;

  private final NodeId node;
  private final boolean isNear;
  private final Runnable whenAnswered;
  private final BiFunction<ReplicaQueue, List<Outgoing>, OutgoingBatch> batchOf;

  /** How many shipments of the current iteration include this replica. */
  int shipments;

  private final Batcher<Outgoing> batcher =
      new Batcher<>(
          RecordRun.LIMITS, (first, later) -> first.records().mayShareBatchWith(later.records()));

  private long openedNanos;
  private boolean isAwaited;

  /** Whether clients can see one of the records of the open batch. */
  private boolean hasVisible;

  /**
   * The batch that measures the round-trip time; null if none does. As in TCP, only one batch is
   * timed at once.
   */
  private volatile @Nullable OutgoingBatch timed;

  private volatile long timedFromNanos;
  private volatile boolean wasPrompt;

  /** How many commands that the replica has forwarded to this node are still unanswered. */
  private final AtomicInteger forwarded = new AtomicInteger();

  /**
   * @param isNear whether the replica is in this node's data centre
   */
  ReplicaQueue(
      NodeId node,
      boolean isNear,
      Runnable whenAnswered,
      BiFunction<ReplicaQueue, List<Outgoing>, OutgoingBatch> batchOf) {
    this.batchOf = batchOf;
    this.whenAnswered = whenAnswered;
    this.isNear = isNear;
    this.node = node;
  }

  NodeId node() {
    return node;
  }

  /**
   * Adds records to the open batch, or begins the next one.
   *
   * @return the batch that had no room for them, to be sent now; otherwise null
   */
  @Nullable OutgoingBatch add(Outgoing group, long nowNanos) {
    boolean wasOpen = isOpen();
    RecordRun records = group.records();
    if (!batcher.add(group, records.items().size(), records.bytes())) {
      return null;
    }
    OutgoingBatch full = wasOpen ? take(nowNanos) : null;
    openedNanos = nowNanos;
    // a large record is sent in a message of its own, so deferring it would save nothing
    isAwaited |= records.isLarge();
    return full;
  }

  boolean isOpen() {
    return batcher.hasNext();
  }

  /** Makes the open batch due, because a reply waits for its records. */
  void await() {
    isAwaited = true;
  }

  /** Notes that clients can see the added records. Only a busy node defers such records. */
  void addedVisible(boolean isBusy) {
    hasVisible = true;
    isAwaited |= !isBusy;
  }

  /** Adjusts the count of the replica's unanswered forwarded commands; negative when some end. */
  void forwarded(int commands) {
    forwarded.addAndGet(commands);
  }

  boolean isDue(long nowNanos) {
    return isAwaited
        || nowNanos - openedNanos >= DEFERRAL_NANOS
        || (hasVisible && forwarded.get() > 0);
  }

  /** Takes the open batch, to be sent now. */
  OutgoingBatch take(long nowNanos) {
    OutgoingBatch batch = batchOf.apply(this, batcher.next());
    isAwaited = false;
    hasVisible = false;
    if (timed == null) {
      timedFromNanos = nowNanos;
      timed = batch;
    }
    return batch;
  }

  /**
   * Records the end of a batch, and updates whether the replica is prompt.
   *
   * @param isConfirmed whether all records were OK; a quick refusal does not make a replica prompt
   */
  void ended(OutgoingBatch batch, boolean isConfirmed, long nowNanos) {
    whenAnswered.run();
    if (batch == timed) {
      wasPrompt = isConfirmed && nowNanos - timedFromNanos < DEFERRAL_NANOS;
      timed = null;
    } else if (!isConfirmed) {
      wasPrompt = false;
    }
  }

  /**
   * Whether the replica is near and fast enough that a quorum may rely on it while the records for
   * another replica are deferred.
   */
  boolean isPrompt(long nowNanos) {
    return isNear && wasPrompt && (timed == null || nowNanos - timedFromNanos < DEFERRAL_NANOS);
  }
}
