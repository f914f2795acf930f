package dev.rondo.cluster.request.scratch;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.Consistency;
import dev.rondo.cluster.data.keyspace.Fence;
import dev.rondo.cluster.data.keyspace.Keyspace;
import dev.rondo.cluster.data.keyspace.Transaction;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.function.Consumer;

/**
 * A transaction whose work may discover its keys as it runs. Each attempt calls {@link #begin},
 * runs the work on a {@link #newView}, and calls {@link #commit}. After a conflict, the next
 * attempt locks its keys, so that other writes wait. One step runs at a time, on any thread.
 */
public interface OpenTransaction extends AutoCloseable {
  /**
   * The most conflicts before a transaction fails. An attempt that locks its keys conflicts only
   * with other lock owners, failures and weak writes.
   */
  int MAX_CONFLICTS = 100;

  /** How an attempt has ended. */
  enum Outcome {
    /** The result of the attempt's work is the result of the transaction. */
    ENDED,
    /** Nothing was done, and another attempt is needed. */
    RUN_AGAIN
  }

  /** Opens transactions. */
  interface Factory {
    /**
     * Opens a transaction.
     *
     * @param keyspace the keyspace that the work scans and counts
     * @param keys the keys that are known in advance
     * @param work supplies only the transaction's attributes; the caller runs it
     */
    OpenTransaction open(
        Keyspace keyspace, List<Key> keys, Consistency consistency, Transaction<?> work, Host host);
  }

  /** What runs the work. */
  interface Host {
    /** Runs an operation for the work, and returns its result or throws its failure. */
    <A> A await(Consumer<Completion<A>> operation);

    /**
     * Runs an operation like {@link #await} that fetches pages of a collection. Several such
     * operations may be in flight at once.
     */
    default void awaitPages(Consumer<Completion<Done>> operation) {
      var _ = await(operation);
    }

    /** See {@link Transaction.View#runPart}. */
    default void runPart(Runnable command) {
      command.run();
    }

    /**
     * Reserves memory for the work's changes, or releases it if the amount is negative.
     *
     * @return false, and reserves nothing, if there is no room
     */
    boolean reserve(long bytes);

    /** The changes are about to take effect. Throws if the work was cancelled. */
    void committing();

    /**
     * Returns the fence of all commands whose changes are in the view. {@code own} is the fence of
     * the transaction's own work.
     */
    default Fence fence(Fence own) {
      return own;
    }
  }

  /** Begins an attempt, and reads the keys that are known. */
  void begin(Completion<Done> done);

  /** Returns a new view of the attempt without any changes, and closes the previous view. */
  ScratchView newView();

  /**
   * Whether the attempt will end in a conflict, so that its work should stop. Long-running work
   * should call this periodically, because keys that were read at different moments may make it
   * loop forever.
   */
  default boolean isDoomed() {
    return false;
  }

  /** Commits the changes of the last view. */
  void commit(Completion<Outcome> done);

  /**
   * Ends the attempt without its changes. It checks that the work has seen a valid state, so that
   * the work's failure can be the result.
   */
  void validate(Completion<Outcome> done);

  /** Ends the transaction, and lets other writes continue. */
  @Override
  void close();

  /** The failure after {@link #MAX_CONFLICTS}. */
  static ClusterException tooManyConflicts() {
    return ClusterException.overloaded("the script's keys were changed during every attempt");
  }
}
