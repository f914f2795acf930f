package dev.rondo.storage.threads;

import dev.rondo.storage.StoreException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads of a store: some that may wait for the disk, and a few each for scans and for regular
 * work, so that none of these delays another.
 */
public final class PlatformThreads implements StoreThreads {
  private static final Logger LOG = LoggerFactory.getLogger(PlatformThreads.class);

  /** When more operations wait for a thread, new ones fail. */
  static final int MAX_WAITING = 65_536;

  private static final long CLOSE_SECONDS = 60;
  private static final long IDLE_SECONDS = 60;

  /**
   * For the purger, the sweeper, the collector, the reclaimer, the learner, the compressor, and the
   * forcing of the log each second.
   */
  private static final int TIMER_THREADS = 7;

  /** Few, because scans mostly use the CPU, which clients need more. */
  private static final int SCAN_THREADS = 2;

  private final ThreadPoolExecutor workers;
  private final ThreadPoolExecutor scanners;
  private final ThreadPoolExecutor fetchers;
  private final ThreadPoolExecutor longWorker;
  private final ScheduledThreadPoolExecutor scheduler;

  public PlatformThreads(int workerCount) {
    workers = pool(workerCount, numbered("rondo-store-"));
    scanners = pool(SCAN_THREADS, numbered("rondo-store-scan-"));
    // fetchers exist only while background work waits for the disk
    fetchers =
        new ThreadPoolExecutor(
            FETCH_THREADS,
            FETCH_THREADS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(4 * FETCH_THREADS),
            numbered("rondo-store-fetch-"),
            new ThreadPoolExecutor.DiscardPolicy());
    fetchers.allowCoreThreadTimeOut(true);
    longWorker = pool(1, task -> new Thread(task, "rondo-store-long"));
    scheduler =
        new ScheduledThreadPoolExecutor(
            TIMER_THREADS, task -> new Thread(task, "rondo-store-timer"));
    scheduler.setRemoveOnCancelPolicy(true);
  }

  private static ThreadFactory numbered(String prefix) {
    return Thread.ofPlatform().name(prefix, 1).factory();
  }

  private static ThreadPoolExecutor pool(int threads, ThreadFactory factory) {
    return new ThreadPoolExecutor(
        threads, threads, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(MAX_WAITING), factory);
  }

  @Override
  public void execute(Task task) {
    submit(workers, task, task::run);
  }

  @Override
  public void executeScan(Task task) {
    submit(scanners, task, task::run);
  }

  @Override
  public void offerFetch(Runnable reads) {
    fetchers.execute(() -> runLogged("a background read", reads));
  }

  @Override
  public void executeLong(Task task) {
    submit(
        longWorker,
        task,
        () -> {
          if (longWorker.isShutdown()) {
            task.fail(StoreException.closed()); // a stop does not wait for the whole queue
          } else {
            task.run();
          }
        });
  }

  private static void submit(ExecutorService pool, Task task, Runnable work) {
    try {
      pool.execute(() -> runLogged("operation", work));
    } catch (RejectedExecutionException _) {
      task.fail(
          pool.isShutdown()
              ? StoreException.closed()
              : StoreException.overloaded("too many operations wait for the disk"));
    }
  }

  @Override
  public void executeAfter(long millis, Task task) {
    // not on the timers, which may all wait for the disk, and drop their tasks when they close
    CompletableFuture.delayedExecutor(millis, TimeUnit.MILLISECONDS, Runnable::run)
        .execute(() -> execute(task));
  }

  @Override
  public void every(long periodMillis, String what, Runnable work) {
    // failures are logged by runLogged, so the future is not needed
    var _ =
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

  @Override
  public Serial serial(String name) {
    ScheduledThreadPoolExecutor thread =
        new ScheduledThreadPoolExecutor(
            1, task -> new Thread(task, name), new ThreadPoolExecutor.DiscardPolicy());
    thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    return new Serial() {
      @Override
      public void executeAfter(long millis, Runnable task) {
        var _ = thread.schedule(() -> runLogged(name, task), millis, TimeUnit.MILLISECONDS);
      }

      @Override
      public void close() {
        thread.shutdown();
        awaitEnd(thread);
      }
    };
  }

  @Override
  public int cpus() {
    return Runtime.getRuntime().availableProcessors();
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public long cpuNanosOfThread() {
    long nanos = CpuClock.THREADS.getCurrentThreadCpuTime();
    return nanos < 0 ? System.nanoTime() : nanos; // the JVM may not measure it
  }

  /** Finds the bean at its first use, because that would delay the start. */
  private static final class CpuClock {
    static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  }

  /** Waits until a thread has ended, even if the calling one is interrupted meanwhile. */
  private static void awaitEnd(ExecutorService thread) {
    boolean interrupted = false;
    while (!thread.isTerminated()) {
      try {
        var _ = thread.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
      } catch (InterruptedException _) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    scheduler.shutdown(); // an interrupt would close a file that a task is writing
    workers.shutdown();
    scanners.shutdown();
    fetchers.shutdown();
    longWorker.shutdown();
    boolean interrupted = Thread.interrupted();
    try {
      if (!scheduler.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)
          || !workers.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)
          || !scanners.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)
          || !fetchers.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)
          || !longWorker.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
        LOG.error("operations are still in progress after {} seconds", CLOSE_SECONDS);
      }
    } catch (InterruptedException _) {
      interrupted = true;
      LOG.warn("interrupted while waiting for operations to end");
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
