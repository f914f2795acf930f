package dev.rondo.cluster.async;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs a task every few milliseconds, but only for a while after it was asked to. Waking a thread
 * at that rate all the time would be the largest cost of a node that is not waiting for other
 * nodes. Thread-safe.
 */
public final class QuickTimer {
  static final int PERIOD_MILLIS = 10;

  /** How often the task runs after the last {@link #keepRunning}. */
  static final int RUNS = 10;

  private final Scheduler scheduler;
  private final Runnable task;

  /** How many more times the task runs. One run is scheduled while this is above 0. */
  private final AtomicInteger runsLeft = new AtomicInteger();

  public QuickTimer(Scheduler scheduler, Runnable task) {
    this.scheduler = scheduler;
    this.task = task;
  }

  /**
   * Starts the timer or extends its time. Most calls only read, so every request can afford a call.
   */
  public void keepRunning() {
    if (runsLeft.get() < RUNS && runsLeft.getAndSet(RUNS) == 0) {
      schedule();
    }
  }

  private void schedule() {
    var _ = scheduler.schedule(PERIOD_MILLIS, this::run);
  }

  private void run() {
    if (runsLeft.decrementAndGet() > 0) {
      schedule();
    }
    task.run();
  }
}
