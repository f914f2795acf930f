package dev.rondo.server.simulation;

import dev.rondo.cluster.network.transport.Iterations;
import dev.rondo.cluster.simulation.SimNode;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * The iterations of a simulated process. Most end at once; some last a millisecond, so that several
 * writes share a batch.
 */
final class SimIterations implements Iterations {
  private static final int ONE_LONG_IN = 3;

  private final SimNode machine;
  private final WatchedStore store;
  private final RandomGenerator random;
  private int open;

  SimIterations(SimNode machine, WatchedStore store, RandomGenerator random) {
    this.machine = machine;
    this.store = store;
    this.random = random;
  }

  @Override
  public int loops() {
    return SimNode.LOOPS;
  }

  @Override
  public int currentLoop() {
    return machine.loop();
  }

  @Override
  public void execute(Runnable task) {
    task.run();
  }

  @Override
  public void executeOn(int loop, Runnable task) {
    var _ = machine.scheduler().schedule(0, () -> machine.onLoop(loop, task));
  }

  @Override
  public void later(Duration delay, Runnable task) {
    int loop = machine.loop();
    var _ = machine.scheduler().schedule(delay.toMillis(), () -> machine.onLoop(loop, task));
  }

  @Override
  public void atEnd(Departure departure) {
    int loop = machine.loop();
    open++;
    Runnable leave =
        () -> {
          open--;
          machine.onLoop(loop, departure::leave);
        };
    end(departure::seal, leave);
  }

  /** Such a task carries no write, so it must not excuse one that a crash loses. */
  @Override
  public void beforeCommit(Runnable task) {
    end(task, () -> {});
  }

  private void end(Runnable beforeCommit, Runnable afterCommit) {
    int loop = machine.loop();
    var _ =
        machine
            .scheduler()
            .schedule(
                random.nextInt(ONE_LONG_IN) == 0 ? 1 : 0,
                () -> {
                  machine.onLoop(loop, beforeCommit);
                  store.afterCommit(afterCommit);
                });
  }

  /** Whether writes wait to leave. */
  boolean isOpen() {
    return open > 0;
  }
}
