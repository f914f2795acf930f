package dev.rondo.cluster.request.scratch;

import dev.rondo.storage.StoreException;
import java.util.function.LongPredicate;

/** Accounts for one view's changes in the memory pool that all views share. Not thread-safe. */
public final class ScratchMemory implements AutoCloseable {
  /** This many bytes are not counted, so that small scripts do not use the shared pool. */
  private static final long FREE_BYTES = 16 << 10;

  /** Memory is taken in steps, because it is shared with other threads. */
  private static final long STEP_BYTES = 64 << 10;

  private final LongPredicate pool;
  private long usedBytes;
  private long takenBytes;

  /**
   * @param pool reserves bytes, or releases them if negative; returns false, and reserves nothing,
   *     if there is no room
   */
  public ScratchMemory(LongPredicate pool) {
    this.pool = pool;
  }

  /**
   * Reserves memory, or releases it if the amount is negative.
   *
   * @throws StoreException TOO_LARGE when there is no room
   */
  public void take(long bytes) {
    usedBytes += bytes;
    long missing = usedBytes - FREE_BYTES - takenBytes;
    if (missing > 0) {
      long step = Math.max(STEP_BYTES, missing);
      if (!pool.test(step)) {
        usedBytes -= bytes;
        throw StoreException.tooLarge("node-memory has no room for the changes of the script");
      }
      takenBytes += step;
    }
  }

  /** Releases all reserved memory. */
  @Override
  public void close() {
    boolean _ = pool.test(-takenBytes);
    usedBytes = 0;
    takenBytes = 0;
  }
}
