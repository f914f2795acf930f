package dev.rondo.server.node;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a node does ten times a second on a thread of its own: ends pauses, disconnects idle
 * clients, takes samples. Also the timer of commands that wait for a moment.
 */
final class Housekeeping implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Housekeeping.class);
  private static final long PERIOD_MILLIS = 100;

  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(task -> new Thread(task, "rondo-housekeeping"));
  private final List<Runnable> firstTasks;

  Housekeeping(Runnable... firstTasks) {
    this.firstTasks = List.of(firstTasks);
  }

  /** Starts, with further tasks to repeat. */
  void start(Runnable... tasks) {
    List<Runnable> all = new ArrayList<>(firstTasks);
    all.addAll(List.of(tasks));
    var _ =
        thread.scheduleAtFixedRate(
            () -> all.forEach(Housekeeping::runSafely),
            PERIOD_MILLIS,
            PERIOD_MILLIS,
            TimeUnit.MILLISECONDS);
  }

  /** Runs a task once, later; it must be short. */
  void after(long millis, Runnable task) {
    var _ = thread.schedule(() -> runSafely(task), millis, TimeUnit.MILLISECONDS);
  }

  static void runSafely(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException e) {
      LOG.error("housekeeping failed", e);
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
