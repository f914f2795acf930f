package dev.rondo.cluster.replication;

import java.util.ArrayList;
import java.util.List;

/** Records that may travel in one batch: of one epoch, with about one deadline. Not thread-safe. */
public final class RecordRun {
  /** A replica takes about a millisecond for a full batch. */
  private static final int MAX_RECORDS = 512;

  private static final long MAX_BYTES = 256 << 10;

  /** A larger record travels alone. */
  private static final long MAX_RECORD_BYTES = 64 << 10;

  /** A run ends with its earliest deadline; others may be so far from the first record's. */
  private static final long MAX_SPREAD_NANOS = 10_000_000;

  private final long epoch;
  private final long firstDeadlineNanos;
  private final List<BatchCodec.Item> items = new ArrayList<>();
  private long deadlineNanos;
  private long bytes;

  /**
   * @param epoch of the ring from which the replicas were taken
   */
  public RecordRun(long epoch, long deadlineNanos, BatchCodec.Item first) {
    this(epoch, deadlineNanos, List.of(first), first.record().size());
  }

  private RecordRun(long epoch, long deadlineNanos, List<BatchCodec.Item> items, long bytes) {
    this.epoch = epoch;
    this.firstDeadlineNanos = deadlineNanos;
    this.deadlineNanos = deadlineNanos;
    this.items.addAll(items);
    this.bytes = bytes;
  }

  RecordRun copy() {
    return new RecordRun(epoch, deadlineNanos, items, bytes);
  }

  /** Adds a record, unless it does not fit. */
  public boolean tryAdd(long itsEpoch, long itsDeadlineNanos, BatchCodec.Item item) {
    long size = item.record().size();
    return size <= MAX_RECORD_BYTES
        && makeRoom(itsEpoch, itsDeadlineNanos, 1, size)
        && items.add(item);
  }

  /** Adds the records of another run, unless they do not fit. */
  boolean tryAdd(RecordRun more) {
    return !more.isLarge()
        && makeRoom(more.epoch, more.deadlineNanos, more.items.size(), more.bytes)
        && items.addAll(more.items);
  }

  private boolean makeRoom(long itsEpoch, long itsDeadlineNanos, int count, long size) {
    boolean fits =
        !isLarge()
            && itsEpoch == epoch
            && items.size() + count <= MAX_RECORDS
            && bytes + size <= MAX_BYTES
            && Math.abs(itsDeadlineNanos - firstDeadlineNanos) <= MAX_SPREAD_NANOS;
    if (fits) {
      bytes += size;
      deadlineNanos += Math.min(0, itsDeadlineNanos - deadlineNanos);
    }
    return fits;
  }

  /** Whether it is one record that would delay others. */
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
