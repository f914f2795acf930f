package dev.rondo.cluster.replication;

import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.transport.Batcher;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The records for one replica, in the order in which event loops added them. The latest ones are in
 * an open batch, which leaves when it is <i>due</i>. Guarded by its {@link ReplicaQueues}, except
 * for {@link #ended} and {@link #forwarded}.
 */
final class ReplicaQueue {
  /** How long records are deferred, and how long a prompt replica takes at most. */
  static final long DEFERRAL_NANOS = 10_000_000;

  private final NodeId node;
  private final boolean isNear;
  private final Runnable whenAnswered;
  private final BiFunction<ReplicaQueue, List<Outgoing>, OutgoingBatch> batchOf;

  /** How many shipments of the present iteration it has. */
  int shipments;

  private final Batcher<Outgoing> batcher =
      new Batcher<>(
          RecordRun.LIMITS, (first, later) -> first.records().mayShareBatchWith(later.records()));

  private long openedNanos;
  private boolean isAwaited;

  /** Whether clients can see one of the records of the open batch. */
  private boolean hasVisible;

  /** As in TCP, one batch at a time measures the round trip. */
  private volatile @Nullable OutgoingBatch timed;

  private volatile long timedFromNanos;
  private volatile boolean wasPrompt;

  /** The commands that the replica has forwarded, and that have no reply yet. */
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
    isAwaited |= records.isLarge(); // it is a message of its own, so waiting would save nothing
    return full;
  }

  boolean isOpen() {
    return batcher.hasNext();
  }

  /** A reply waits for the records that were added. */
  void await() {
    isAwaited = true;
  }

  /** Clients can see the records that were added, so only a busy node defers them. */
  void addedVisible(boolean isBusy) {
    hasVisible = true;
    isAwaited |= !isBusy;
  }

  /** Commands of the replica have arrived, or with a negative number ended. */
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
   * @param isConfirmed whether all its records are OK; a quick refusal makes no replica prompt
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

  /** Whether replies may rely on this replica while another one has not got their records. */
  boolean isPrompt(long nowNanos) {
    return isNear && wasPrompt && (timed == null || nowNanos - timedFromNanos < DEFERRAL_NANOS);
  }
}
