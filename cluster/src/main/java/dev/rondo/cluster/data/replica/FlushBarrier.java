package dev.rondo.cluster.data.replica;

import dev.rondo.storage.entry.Entry;

/**
 * The barrier that requests must pass while a cluster-wide flush is unfinished on this node; see
 * {@code cluster/FLUSH.md}. Thread-safe.
 */
public interface FlushBarrier extends RequestBarrier {

  /**
   * Whether a write that has passed the barrier must be abandoned. A write asks after it has taken
   * its hybrid time, so every write that continues is earlier than the flush.
   */
  boolean stopsWrites();

  /** A version is about to be stored; called with the lock of its key. */
  void stores(Entry version);
}
