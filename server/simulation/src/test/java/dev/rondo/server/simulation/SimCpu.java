package dev.rondo.server.simulation;

import dev.rondo.cluster.simulation.SimNode;
import dev.rondo.cluster.simulation.Simulation;

/**
 * The CPU of a machine, as a resource that commands queue for. By default they take no time. The
 * caller says which commands run here, because forwarding one costs much less.
 */
final class SimCpu {
  private final Simulation simulation;
  private final SimNode machine;

  /** The CPU time of a command. */
  long commandNanos;

  /** The share of the CPU that other processes use. */
  double foreignLoad;

  private long freeNanos;
  private long usedNanos;
  private long sampledNanos;

  SimCpu(Simulation simulation, SimNode machine) {
    this.simulation = simulation;
    this.machine = machine;
  }

  /** Runs a task after the earlier ones, and after its own CPU time. */
  void run(boolean isExecuted, Runnable task) {
    if (commandNanos == 0) {
      task.run();
      return;
    }
    long nanos = isExecuted ? commandNanos : commandNanos / 10;
    long nowNanos = simulation.nowNanos();
    freeNanos = Math.max(freeNanos, nowNanos) + nanos;
    usedNanos += nanos;
    var _ = machine.scheduler().schedule(Math.ceilDiv(freeNanos - nowNanos, 1_000_000), task);
  }

  /** The share of the CPU that commands have used since the last call. */
  double load() {
    long nowNanos = simulation.nowNanos();
    double load = Math.min(1, (double) usedNanos / Math.max(1, nowNanos - sampledNanos));
    usedNanos = 0;
    sampledNanos = nowNanos;
    return load;
  }
}
