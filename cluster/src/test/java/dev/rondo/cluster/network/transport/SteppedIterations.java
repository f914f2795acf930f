package dev.rondo.cluster.network.transport;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/** One event loop, whose iterations the test ends. */
public final class SteppedIterations implements Iterations {
  private record Timer(Duration delay, Runnable task) {}

  private final List<Departure> departures = new ArrayList<>();
  private final List<Runnable> handedOver = new ArrayList<>();
  private final List<Timer> timers = new ArrayList<>();
  private boolean isOnLoop = true;

  @Override
  public int loops() {
    return 1;
  }

  @Override
  public int currentLoop() {
    return isOnLoop ? 0 : NO_LOOP;
  }

  @Override
  public void execute(Runnable task) {
    if (isOnLoop) {
      task.run();
    } else {
      handedOver.add(task);
    }
  }

  @Override
  public void later(Duration delay, Runnable task) {
    timers.add(new Timer(delay, task));
  }

  /** Runs the oldest of the tasks with the shortest delay, and returns that. */
  public Duration fireTimer() {
    Timer first = Collections.min(timers, Comparator.comparing(Timer::delay));
    timers.remove(first);
    first.task().run();
    return first.delay();
  }

  @Override
  public void atEnd(Departure departure) {
    departures.add(departure);
  }

  /** Runs code as if on another thread. Its tasks for the loop run when the iteration ends. */
  public void onOtherThread(Runnable code) {
    isOnLoop = false;
    code.run();
    isOnLoop = true;
  }

  /** Ends the iteration with a commit. */
  public void commit() {
    end(Departure::leave);
  }

  /** Ends the iteration with a commit that fails. */
  public void failCommit() {
    end(Departure::drop);
  }

  private void end(Consumer<Departure> outcome) {
    handedOver.forEach(Runnable::run);
    handedOver.clear();
    List<Departure> ended = List.copyOf(departures);
    departures.clear();
    ended.forEach(Departure::seal);
    ended.forEach(outcome);
  }
}
