package dev.rondo.cluster.scratch;

import dev.rondo.cluster.ClusterException;
import dev.rondo.cluster.keyspace.Consistency;
import dev.rondo.cluster.keyspace.Fence;
import dev.rondo.cluster.keyspace.Keyspace;
import dev.rondo.cluster.keyspace.Transaction;
import dev.rondo.storage.Completion;
import dev.rondo.storage.Done;
import dev.rondo.storage.key.Key;
import java.util.List;
import java.util.function.Consumer;

/**
 * Work that may find its keys as it runs, with all its attempts. Each is {@link #begin}, the work
 * on a {@link #newView}, and {@link #commit}. After a conflict, the next attempt locks its keys, so
 * that other writes wait. One step runs at a time, on any thread.
 */
public interface OpenTransaction extends AutoCloseable {
  /**
   * An attempt that locks its keys conflicts only with other lock owners, failures and weak writes.
   */
  int MAX_CONFLICTS = 100;

  /** How an attempt has ended. */
  enum Outcome {
    /** The result of its work is that of the transaction. */
    ENDED,
    /** Nothing was done, and another attempt is needed. */
    RUN_AGAIN
  }

  /** Makes them. */
  interface Factory {
    /**
     * Opens one.
     *
     * @param keyspace is scanned and counted by the work
     * @param keys those that are known in advance
     * @param work only describes itself; the caller runs it
     */
    OpenTransaction open(
        Keyspace keyspace, List<Key> keys, Consistency consistency, Transaction<?> work, Host host);
  }

  /** What runs the work. */
  interface Host {
    /** Runs an operation for the work, and returns its result or throws its failure. */
    <A> A await(Consumer<Completion<A>> operation);

    /** As {@link #await}, for pages of a collection. Several of these may be in flight at once. */
    default void awaitPages(Consumer<Completion<Done>> operation) {
      var unused = await(operation);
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
     * The fence of all commands whose changes the view has, given that of the transaction's work.
     */
    default Fence fence(Fence own) {
      return own;
    }
  }

  /** Begins an attempt, and reads the keys that are known. */
  void begin(Completion<Done> done);

  /** A view of the attempt without any changes; it ends the view before it. */
  ScratchView newView();

  /**
   * Whether the attempt will end in a conflict, so that its work should stop. To be asked now and
   * then by work that takes long: keys that were read at different moments may make it loop.
   */
  default boolean isDoomed() {
    return false;
  }

  /** Makes the changes of the last view. */
  void commit(Completion<Outcome> done);

  /** As {@link #commit}, without the changes: checks that a failure of the work is its result. */
  void validate(Completion<Outcome> done);

  /** Ends it, and lets other writes continue. */
  @Override
  void close();

  /** The failure after {@link #MAX_CONFLICTS}. */
  static ClusterException tooManyConflicts() {
    return ClusterException.overloaded("the script's keys were changed during every attempt");
  }
}
