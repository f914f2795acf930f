package dev.rondo.cluster.data.replica;

import dev.rondo.cluster.Level;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import java.util.List;

/**
 * The barrier that requests must pass while this node's copies do not show the true state of their
 * keys.
 */
public interface RequestBarrier {
  /**
   * Lets a request wait until it may use some keys.
   *
   * @param keys empty for a request that may use all
   * @param done fails with UNAVAILABLE at the deadline
   */
  void pass(List<Key> keys, Level level, long deadlineNanos, Completion<Done> done);
}
