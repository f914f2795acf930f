package dev.rondo.cluster.data.replication;

import dev.rondo.cluster.network.transport.Batcher;
import java.util.ArrayList;
import java.util.List;

/**
 * Records that may be sent in one batch, because they have the same epoch and nearly the same
 * deadline. Not thread-safe.
 */
public final class RecordRun {
  /** The limits of a batch. A replica takes about a millisecond to merge a full one. */
  static final Batcher.Limits LIMITS = new Batcher.Limits(512, 256 << 10);

  /** A record above this size is sent in a message of its own. */
  private static final long MAX_RECORD_BYTES = 64 << 10;

  /**
   * How far a record's deadline may differ from that of the first record. The whole run times out
   * at its earliest deadline.
   */
  private static final long MAX_SPREAD_NANOS = 10_000_000;

  private final long epoch;
  private final long firstDeadlineNanos;
  private final List<BatchCodec.Item> items = new ArrayList<>();
  private long deadlineNanos;
  private long bytes;

  /**
   * Creates a run with its first record.
   *
   * @param epoch the epoch of the ring from which the replicas were taken
   */
  public RecordRun(long epoch, long deadlineNanos, BatchCodec.Item first) {
    this.epoch = epoch;
    this.firstDeadlineNanos = deadlineNanos;
    this.deadlineNanos = deadlineNanos;
    this.bytes = first.record().size();
    items.add(first);
  }

  /** Adds a record, unless it does not fit. */
  public boolean tryAdd(long itsEpoch, long itsDeadlineNanos, BatchCodec.Item item) {
    long size = item.record().size();
    boolean fits =
        size <= MAX_RECORD_BYTES
            && takes(itsEpoch, itsDeadlineNanos - firstDeadlineNanos)
            && LIMITS.allow(items.size() + 1, bytes + size);
    if (fits) {
      items.add(item);
      bytes += size;
      deadlineNanos += Math.min(0, itsDeadlineNanos - deadlineNanos);
    }
    return fits;
  }

  /** Whether a later run may travel in the batch that this one begins. */
  boolean mayShareBatchWith(RecordRun later) {
    return !later.isLarge() && takes(later.epoch, later.deadlineNanos - deadlineNanos);
  }

  private boolean takes(long itsEpoch, long spreadNanos) {
    return !isLarge() && itsEpoch == epoch && Math.abs(spreadNanos) <= MAX_SPREAD_NANOS;
  }

  long bytes() {
    return bytes;
  }

  /** Whether this run is a single record that is large enough to delay others. */
  boolean isLarge() {
    return items.size() == 1 && bytes > MAX_RECORD_BYTES;
  }

  List<BatchCodec.Item> items() {
    return items;
  }

  public long epoch() {
    return epoch;
  }

  public long deadlineNanos() {
    return deadlineNanos;
  }
}
