package dev.rondo.server.simulation;

import dev.rondo.cluster.async.Scheduler;
import dev.rondo.storage.threads.StoreThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The threads of a store as events of the simulator. Each task runs to its end, a moment later that
 * the seed decides. What a task throws ends the simulation.
 */
final class SimThreads implements StoreThreads {
  private static final int MAX_DELAY_MILLIS = 3;

  private final Scheduler scheduler;
  private final LongSupplier nanoClock;
  private final RandomGenerator random;
  private final List<Runnable> afterTask = new ArrayList<>();
  private final List<SimSerial> serials = new ArrayList<>();
  private boolean isNextAtOnce;

  /** What a slow disk adds to each task. */
  long diskMillis;

  SimThreads(Scheduler scheduler, LongSupplier nanoClock, RandomGenerator random) {
    this.nanoClock = nanoClock;
    this.scheduler = scheduler;
    this.random = random;
  }

  /** Adds what runs after each operation, and after each task of a serial thread. */
  void afterTask(Runnable check) {
    afterTask.add(check);
  }

  /** Runs the operation that a call gives to a thread within that call. */
  void atOnce(Runnable call) {
    isNextAtOnce = true;
    call.run();
    isNextAtOnce = false;
  }

  /** Lets the serial threads do the tasks that they have now. */
  void catchUp() {
    serials.forEach(SimSerial::catchUp);
  }

  private void later(long pauseMillis, Runnable task) {
    var _ =
        scheduler.schedule(
            pauseMillis + diskMillis + random.nextInt(MAX_DELAY_MILLIS),
            () -> {
              task.run();
              afterTask.forEach(Runnable::run);
            });
  }

  @Override
  public void executeScan(Task task) {
    execute(task);
  }

  @Override
  public void executeLong(Task task) {
    execute(task);
  }

  @Override
  public void execute(Task task) {
    if (isNextAtOnce) {
      isNextAtOnce = false;
      task.run();
    } else {
      later(0, task::run);
    }
  }

  @Override
  public void executeAfter(long millis, Task task) {
    later(millis, task::run);
  }

  @Override
  public void every(long periodMillis, String what, Runnable work) {
    var _ =
        scheduler.schedule(
            periodMillis,
            () -> {
              work.run();
              every(periodMillis, what, work);
            });
  }

  @Override
  public Serial serial(String name) {
    SimSerial serial = new SimSerial();
    serials.add(serial);
    return serial;
  }

  @Override
  public int cpus() {
    return 2;
  }

  @Override
  public long nanoTime() {
    return nanoClock.getAsLong();
  }

  /** A task takes no time, so the budget charges only the estimated work of messages. */
  @Override
  public long cpuNanosOfThread() {
    return 0;
  }

  /** The store gives such a thread its next task when the last one has begun. */
  private final class SimSerial implements Serial {
    private @Nullable Runnable next;

    @Override
    public void executeAfter(long millis, Runnable task) {
      if (next != null) {
        throw new IllegalStateException("the thread has a task already");
      }
      next = task;
      later(millis, this::catchUp);
    }

    void catchUp() {
      Runnable task = next;
      next = null;
      if (task != null) {
        task.run();
      }
    }

    @Override
    public <T extends @Nullable Object> T await(CompletableFuture<T> result) {
      catchUp();
      if (!result.isDone()) {
        throw new AssertionError("a thread of the store waits for itself");
      }
      return result.join();
    }

    @Override
    public void close() {
      catchUp();
    }
  }

  @Override
  public void close() {
    // the timers end with their process
  }
}
