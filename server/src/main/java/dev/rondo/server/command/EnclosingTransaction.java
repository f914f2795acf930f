package dev.rondo.server.command;

/** The MULTI or script in which a command runs. The keyspace of such a command implements this. */
public interface EnclosingTransaction {
  /**
   * Called when a command replies with an error. The transaction aborts unless Redis could have
   * replied with the same error.
   */
  void commandFailed(Throwable cause);

  /**
   * Runs a task once, and only if the transaction commits.
   *
   * @param bytes the memory that the task holds until then
   * @throws CommandException if there is no room
   */
  void afterCommit(Runnable task, long bytes);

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
