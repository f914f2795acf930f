package dev.rondo.cluster.simulation;

import dev.rondo.cluster.network.transport.Iterations;
import java.time.Duration;

/** Event loops whose iteration ends as soon as something is to leave. */
public final class ImmediateIterations implements Iterations {
  @Override
  public int loops() {
    return 1;
  }

  @Override
  public int currentLoop() {
    return Thread.holdsLock(this) ? 0 : NO_LOOP;
  }

  @Override
  public synchronized void execute(Runnable task) {
    task.run();
  }

  @Override
  public void later(Duration delay, Runnable task) {
    task.run();
  }

  @Override
  public void atEnd(Departure departure) {
    departure.seal();
    departure.leave();
  }
}
