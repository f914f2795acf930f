package dev.rondo.storage.rocksdb;

import dev.rondo.storage.StoreException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads of a store: some that may wait for the disk, and a few for regular work, so that long
 * operations do not delay it.
 */
final class StoreThreads implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(StoreThreads.class);

  /** When more operations wait for a thread, new ones fail. */
  static final int MAX_WAITING = 65_536;

  private static final long CLOSE_SECONDS = 60;

  /** For the purger, the sweeper, the reclaimer, and the forcing of the log each second. */
  private static final int TIMER_THREADS = 4;

  /** An operation, with a method for the case that it cannot run. */
  interface Task {
    void run();

    void fail(StoreException reason);
  }

  private final ThreadPoolExecutor workers;
  private final ScheduledThreadPoolExecutor scheduler;

  StoreThreads(int workerCount) {
    AtomicInteger number = new AtomicInteger();
    ThreadFactory named = task -> new Thread(task, "rondo-store-" + number.incrementAndGet());
    workers =
        new ThreadPoolExecutor(
            workerCount,
            workerCount,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_WAITING),
            named);
    scheduler =
        new ScheduledThreadPoolExecutor(
            TIMER_THREADS, task -> new Thread(task, "rondo-store-timer"));
    scheduler.setRemoveOnCancelPolicy(true);
  }

  /** Runs a task on a thread that may wait for the disk. */
  void execute(Task task) {
    try {
      workers.execute(() -> runLogged("operation", task::run));
    } catch (RejectedExecutionException e) {
      task.fail(
          workers.isShutdown()
              ? StoreException.closed()
              : StoreException.overloaded("too many operations wait for the disk"));
    }
  }

  /** As {@link #execute}, after a pause. */
  void executeAfter(long millis, Task task) {
    // not on the timers, which may all wait for the disk, and drop their tasks when they close
    CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run)
        .execute(() -> execute(task));
  }

  /** Runs a task regularly, with a pause between two runs; a failure does not end it. */
  void every(long periodMillis, String what, Runnable work) {
    // failures are logged by runLogged, so the future is not needed
    var unused =
        scheduler.scheduleWithFixedDelay(
            () -> runLogged(what, work), periodMillis, periodMillis, TimeUnit.MILLISECONDS);
  }

  private static void runLogged(String what, Runnable work) {
    try {
      work.run();
    } catch (StoreException e) {
      LOG.warn("{} failed", what, e);
    } catch (RuntimeException | Error e) {
      LOG.error("{} failed unexpectedly", what, e);
    }
  }

  /** Waits until a thread has ended, even if the calling one is interrupted meanwhile. */
  static void join(Thread thread) {
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /** Accepts no new work, and waits for the work under way. */
  @Override
  public void close() {
    scheduler.shutdown(); // an interrupt would close a file that a task is writing
    workers.shutdown();
    boolean interrupted = Thread.interrupted();
    try {
      if (!scheduler.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)
          || !workers.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
        LOG.error("operations are still under way after {} seconds", CLOSE_SECONDS);
      }
    } catch (InterruptedException e) {
      interrupted = true;
      LOG.warn("interrupted while waiting for operations to end");
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
