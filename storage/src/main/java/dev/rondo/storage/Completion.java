package dev.rondo.storage;

import org.jspecify.annotations.Nullable;

/**
 * Receives the result of an operation, exactly once: on the caller's thread before the operation's
 * method returns, or later on another thread.
 *
 * @param <T> the type of the result
 */
public interface Completion<T extends @Nullable Object> {
  /** The operation succeeded. */
  void success(T value);

  /** As {@link #success}, for a reply that shows no uncommitted change and so needs no commit. */
  default void successWithoutCommit(T value) {
    success(value);
  }

  /**
   * The operation failed. The cause is one of the project's exception types, or a programming
   * error.
   */
  void failure(Throwable cause);

  /**
   * Whether {@link #success}, if the calling thread runs it, has finished with the result before it
   * returns or reads again. A read then need not give long values memory of their own.
   */
  default boolean borrows() {
    return false;
  }

  /**
   * Whether {@link #success} has no effect before it has read all that it needs of a large
   * collection. The store may then abandon it with an error, and call it again on a thread that may
   * wait for the disk.
   */
  default boolean mayReadAgain() {
    return false;
  }

  /** Whether nobody waits for the result any more. A read that has not started may fail then. */
  default boolean isAbandoned() {
    return false;
  }

  /** The operation enters a stage. This is only for the slow log, and may be ignored. */
  default void enters(Stage stage) {}
}
