package dev.rondo.cluster.replica;

import dev.rondo.storage.entry.Entry;

/**
 * What requests have to pass while a flush of the cluster is not finished on this node; see {@code
 * cluster/FLUSH.md}. Thread-safe.
 */
public interface FlushBarrier extends RequestBarrier {

  /**
   * Whether a write that has passed must be abandoned. It asks after it has taken its hybrid time,
   * so every write that goes on is earlier than the flush.
   */
  boolean stopsWrites();

  /** A version is about to be stored; called with the lock of its key. */
  void stores(Entry version);
}
