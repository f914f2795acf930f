package dev.rondo.cluster.replication;

import dev.rondo.cluster.NodeId;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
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

  /** How many shipments of the present iteration it has. */
  int shipments;

  private @Nullable OutgoingBatch open;
  private long openedNanos;
  private boolean isAwaited;

  /** As in TCP, one batch at a time measures the round trip. */
  private volatile @Nullable OutgoingBatch timed;

  private volatile long timedFromNanos;
  private volatile boolean wasPrompt;

  /** The commands that the replica has forwarded, and that have no reply yet. */
  private final AtomicInteger forwarded = new AtomicInteger();

  /**
   * @param isNear whether the replica is in this node's data centre
   */
  ReplicaQueue(NodeId node, boolean isNear, Runnable whenAnswered) {
    this.whenAnswered = whenAnswered;
    this.isNear = isNear;
    this.node = node;
  }

  NodeId node() {
    return node;
  }

  /** Adds records to the open batch; false if there is none, or they do not fit. */
  boolean tryAdd(Outgoing group) {
    return open != null && open.tryAdd(group);
  }

  /** Begins the next batch; none may be open. */
  void open(OutgoingBatch batch, long nowNanos) {
    open = batch;
    openedNanos = nowNanos;
    isAwaited |= batch.travelsApart();
  }

  boolean isOpen() {
    return open != null;
  }

  /** A reply waits for the records that were added. */
  void await() {
    isAwaited = true;
  }

  /** Commands of the replica have arrived, or with a negative number ended. */
  void forwarded(int commands) {
    forwarded.addAndGet(commands);
  }

  boolean isDue(long nowNanos) {
    return isAwaited || nowNanos - openedNanos >= DEFERRAL_NANOS || forwarded.get() > 0;
  }

  /** Takes the open batch, to be sent now. */
  OutgoingBatch take(long nowNanos) {
    OutgoingBatch batch = Objects.requireNonNull(open);
    open = null;
    isAwaited = false;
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
