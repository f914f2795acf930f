package dev.rondo.server.tools.sizing;

import java.util.List;

/**
 * The stages of a node that more CPUs do not speed up. The figures are those of {@code
 * scripts/benchmark ceilings} in {@code docs/internals/CAPACITY.md}.
 */
final class Ceilings {
  private static final double LOGGED_SETS_PER_SECOND = 300_000;
  private static final double NEW_ROWS_PER_SECOND = 180_000;
  private static final double TOUCHED_ROWS_PER_SECOND = 450_000;
  private static final double PURGED_ROWS_PER_SECOND = 70_000;

  /** The CPU time for which a read holds its thread, beside the wait for the disk. */
  private static final double READ_THREAD_MICROS = 70;

  // The time of an operation, and what each millisecond of the disk's latency adds to it.
  private static final double SWEEP_MICROS = 12;
  private static final double SWEEP_MICROS_PER_MILLI = 56;
  private static final double COLLECT_MICROS = 5.6;
  private static final double COLLECT_MICROS_PER_MILLI = 7;

  /** The collector's time is estimated for so many threads; a node has one for every two CPUs. */
  private static final int COLLECTOR_THREADS = 4;

  private Ceilings() {}

  /**
   * How much of each stage a node uses.
   *
   * @param writes that the node stores per second, also as a replica
   * @param ends sessions that expire on it per second
   */
  static List<SizePlan.Use> uses(
      double writes, double ends, double diskReads, int readThreads, SizePlan.Machine machine) {
    double diskMillis = machine.diskMillis();
    double readsPerSecond = readThreads * 1e6 / (1000 * diskMillis + READ_THREAD_MICROS);
    // a session changes the expiry index when it begins, when it outlives its TTL, and when it ends
    double table = writes / TOUCHED_ROWS_PER_SECOND + 3 * ends / NEW_ROWS_PER_SECOND;
    double sweepMicros = SWEEP_MICROS + SWEEP_MICROS_PER_MILLI * diskMillis;
    double collectMicros =
        (COLLECT_MICROS + COLLECT_MICROS_PER_MILLI * diskMillis)
            * COLLECTOR_THREADS
            / Math.max(1, Math.min(COLLECTOR_THREADS, machine.cores() / 2));
    return List.of(
        new SizePlan.Use("log writer", writes / LOGGED_SETS_PER_SECOND),
        new SizePlan.Use("table writer", table),
        new SizePlan.Use("read threads", diskReads / readsPerSecond),
        new SizePlan.Use("expiry sweeper", ends * sweepMicros / 1e6),
        new SizePlan.Use("collector", writes * collectMicros / 1e6),
        new SizePlan.Use("purge", ends / PURGED_ROWS_PER_SECOND));
  }
}
