package dev.rondo.cluster.replica;

import dev.rondo.cluster.keyspace.Level;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import java.util.List;

/**
 * What requests have to pass while a flush of the cluster is not finished on this node; see {@code
 * cluster/FLUSH.md}. Thread-safe.
 */
public interface FlushBarrier {
  /**
   * Lets a request wait until it may use some keys.
   *
   * @param keys none for a request that may use all
   * @param done fails with UNAVAILABLE at the deadline
   */
  void pass(List<Key> keys, Level level, long deadlineNanos, Completion<Done> done);

  /**
   * Whether a write that has passed must be abandoned. It asks after it has taken its hybrid time,
   * so every write that goes on is earlier than the flush.
   */
  boolean stopsWrites();

  /** A version is about to be stored; called with the lock of its key. */
  void stores(Entry version);
}
