package dev.rondo.cluster.transport;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** One event loop, whose iterations the test ends. */
public final class SteppedIterations implements Iterations {
  private final List<Departure> departures = new ArrayList<>();

  @Override
  public int loops() {
    return 1;
  }

  @Override
  public int currentLoop() {
    return 0;
  }

  @Override
  public void execute(Runnable task) {
    task.run();
  }

  @Override
  public void atEnd(Departure departure) {
    departures.add(departure);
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
    List<Departure> ended = List.copyOf(departures);
    departures.clear();
    ended.forEach(Departure::seal);
    ended.forEach(outcome);
  }
}
