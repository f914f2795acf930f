package dev.rondo.storage.commit;

import dev.rondo.storage.change.BatchOperation;
import dev.rondo.storage.change.RowChange;
import dev.rondo.storage.key.Key;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Knows which keys may have a change that is not committed. It numbers the batches, and keeps the
 * last batch of each hash bucket, so it may report too many keys but never too few.
 *
 * <p>{@link #contains} takes no lock. {@link #add} and {@link #batchTaken} need that of the {@link
 * OpenBatch}.
 */
final class UncommittedKeys {
  private static final int BUCKETS = 4096;

  /** The bucket of the operations that may affect the reply for any key. */
  private static final int ALL_KEYS = BUCKETS;

  private final AtomicLongArray lastBatches = new AtomicLongArray(BUCKETS + 1);
  private volatile long takenBatch;
  private volatile long committedBatch;

  /** Must precede the moment at which readers can see the operation. */
  void add(BatchOperation operation) {
    // A hidden row may be a transaction record, which decides the values of other keys.
    int bucket =
        operation instanceof RowChange change && !change.key().isHidden()
            ? bucketOf(change.key())
            : ALL_KEYS;
    lastBatches.setRelease(bucket, takenBatch + 1);
  }

  /** A name has the same bucket in all databases, so MOVE has only one. */
  private static int bucketOf(Key key) {
    return key.hash() & (BUCKETS - 1);
  }

  /** The open batch was taken, and a new one begins. */
  void batchTaken() {
    long taken = takenBatch + 1;
    takenBatch = taken;
  }

  /** The batch that was taken last is committed. */
  void batchCommitted() {
    committedBatch = takenBatch;
  }

  boolean contains(Key key) {
    long last = Math.max(lastBatches.get(bucketOf(key)), lastBatches.get(ALL_KEYS));
    return last > committedBatch;
  }
}
