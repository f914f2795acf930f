package dev.rondo.storage.commit;

import dev.rondo.storage.StoreException;
import dev.rondo.storage.change.DatabaseMap;
import dev.rondo.storage.change.RowChange;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.log.DiskReserve;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a reserve of disk space. While less is free, changes that add data are refused. Still
 * allowed are deletions and purges, which free space; write-backs, which reads need; and the steps
 * of a transaction that has begun.
 */
public final class DiskGuard {
  private static final Logger LOG = LoggerFactory.getLogger(DiskGuard.class);

  private final long minFreeBytes;
  private final LongSupplier freeBytes;
  private final DiskReserve reserve;
  private volatile boolean full;

  /**
   * @param freeBytes how many bytes of the disk can still be used
   * @param reserve what is kept for deletions
   */
  public DiskGuard(long minFreeBytes, LongSupplier freeBytes, DiskReserve reserve) {
    this.minFreeBytes = minFreeBytes;
    this.freeBytes = freeBytes;
    this.reserve = reserve;
  }

  /** Checks the free disk space. */
  public void check() {
    long free = freeBytes.getAsLong();
    if (reserve.isMissing() && free >= minFreeBytes + reserve.bytes()) {
      reserve.take();
    }
    boolean isFull = free < minFreeBytes || reserve.isMissing();
    if (isFull != full) {
      LOG.warn(
          isFull
              ? "the disk has {} bytes left: writes that add data are refused until it has {} (min-free-disk)"
              : "the disk has {} bytes left: writes that add data are accepted again, down to {}",
          free,
          neededBytes());
    }
    full = isFull;
  }

  /** The free bytes that the disk needs to accept new data. */
  private long neededBytes() {
    return minFreeBytes + (reserve.isMissing() ? reserve.bytes() : 0);
  }

  public long freeBytes() {
    return freeBytes.getAsLong();
  }

  /** How many bytes may be added before new data is refused. */
  public long roomBytes() {
    return Math.max(0, freeBytes() - neededBytes());
  }

  /**
   * Whether the disk counts as full for lack of space, not because the reserve cannot be written.
   */
  public boolean lacksSpace() {
    return full && freeBytes() < neededBytes();
  }

  public DiskReserve reserve() {
    return reserve;
  }

  public boolean isFull() {
    return full;
  }

  /**
   * Refuses a change that adds data while the disk is full.
   *
   * @throws StoreException DISK_FULL
   */
  public void admit(RowChange change, DatabaseMap databases) {
    Entry before = change.before().entry();
    Entry after = change.after().entry();
    if (full
        && !after.isTombstone()
        && !after.isWriteBackOf(before)
        && !before.hasIntent()
        && databases.logical(change.key().database()) != Key.HIDDEN_DATABASE) {
      requireRoom();
    }
  }

  /** Fails with DISK_FULL unless data may be added. */
  public void requireRoom() {
    if (full) {
      throw StoreException.diskFull(
          "new data needs a disk with " + neededBytes() + " free bytes (min-free-disk)");
    }
  }
}
