package dev.rondo.cluster.async;

/**
 * Runs tasks later: with timers in production, with the event queue in the simulator. Thread-safe.
 */
public interface Scheduler {
  /** A scheduled task. */
  interface Timer {
    /** Cancels the task unless it has already started. */
    void cancel();
  }

  /** Runs a task once, after a delay in milliseconds of the node's nano clock. */
  Timer schedule(long delayMillis, Runnable task);
}
