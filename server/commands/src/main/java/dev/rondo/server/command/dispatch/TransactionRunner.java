package dev.rondo.server.command.dispatch;

import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.storage.Completion;
import dev.rondo.storage.key.Key;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs transactions with commands that must not run on an event loop or while keys are locked. The
 * work may be retried; only its last run takes effect.
 */
public interface TransactionRunner {
  /**
   * Runs a transaction.
   *
   * @param keys the keys known in advance; the work may use others
   */
  <T extends @Nullable Object> void transact(
      Keyspace keyspace,
      List<Key> keys,
      Consistency consistency,
      Transaction<T> work,
      Completion<T> done);

  /**
   * Queues a task to run after the calling work's commit, behind the tasks that its scripts have
   * queued.
   *
   * @param bytes the memory that the task holds until then
   * @return false if this runner has no such queue
   */
  default boolean afterCommit(Runnable task, long bytes) {
    return false;
  }
}
