package dev.rondo.server.command;

import dev.rondo.storage.Completion;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The MULTI or script in which a command runs. The keyspace of such a command implements this. */
public interface EnclosingTransaction {
  /**
   * Called when a command replies with an error. The transaction aborts unless Redis could have
   * replied with the same error.
   */
  void commandFailed(Throwable cause);

  /** Called when a command has ended, with the memory that its edits hold until the commit. */
  void edited(long bytes);

  /** What the edits and replies of a MULTI's earlier commands hold. */
  long heldBytes();

  /**
   * Runs a task once, and only if the transaction commits.
   *
   * @param bytes the memory that the task holds until then
   * @throws CommandException if there is no room
   */
  void afterCommit(Runnable task, long bytes);

  /**
   * Lets a command of a MULTI replace its reply by a number that is known only after the commit.
   *
   * @return null in a script. Otherwise a task of {@link #afterCommit} gets a receiver from it, and
   *     EXEC waits until that has the number
   */
  @Nullable Supplier<IntConsumer> amendment();

  /** Lets a script in a cluster wait for a number from other nodes, once for each question. */
  int askOnce(String question, Consumer<Completion<Integer>> ask);

  /**
   * Whether an earlier run of the transaction has counted the command, and shown it to monitors.
   */
  boolean hasReported();

  /**
   * Runs a task that reports a command, such as a line for MONITOR, unless the transaction's run is
   * discarded.
   *
   * @param bytes the memory that the task holds until then
   */
  void whenItCounts(Runnable task, long bytes);
}
