package dev.rondo.server.tools.sizing;

import java.util.List;

/**
 * The stages of a node that more CPUs do not speed up. The figures are those of {@code
 * scripts/dev/benchmark ceilings} in {@code docs/internals/CAPACITY.md}.
 */
final class Ceilings {
  private static final double LOGGED_SETS_PER_SECOND = 380_000;
  private static final double NEW_ROWS_PER_SECOND = 200_000;
  private static final double TOUCHED_ROWS_PER_SECOND = 450_000;
  private static final double SWEPT_ROWS_PER_SECOND = 36_000;
  private static final double PURGED_ROWS_PER_SECOND = 91_000;
  private static final double COLLECTED_ROWS_PER_SECOND = 130_000;

  /** The CPU time for which a read holds its thread, beside the wait for the disk. */
  private static final double READ_THREAD_MICROS = 76;

  /** The latency of the disk at which the sweeper and the collector reach their ceilings. */
  private static final double MEASURED_DISK_MILLIS = 0.2;

  // What each further millisecond of the disk's latency adds to the time of an operation.
  private static final double SWEEP_MICROS_PER_MILLI = 62;
  private static final double COLLECT_MICROS_PER_MILLI = 7;

  /** Enough threads to nearly reach the collector's ceiling. A node has one fewer than CPUs. */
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
    double slower = diskMillis - MEASURED_DISK_MILLIS;
    double sweepMicros = 1e6 / SWEPT_ROWS_PER_SECOND + SWEEP_MICROS_PER_MILLI * slower;
    double collectMicros =
        (1e6 / COLLECTED_ROWS_PER_SECOND + COLLECT_MICROS_PER_MILLI * slower)
            * COLLECTOR_THREADS
            / Math.max(1, Math.min(COLLECTOR_THREADS, machine.cores() - 1));
    return List.of(
        new SizePlan.Use("log writer", writes / LOGGED_SETS_PER_SECOND),
        new SizePlan.Use("table writer", table),
        new SizePlan.Use("read threads", diskReads / readsPerSecond),
        new SizePlan.Use("expiry sweeper", ends * sweepMicros / 1e6),
        new SizePlan.Use("collector", writes * collectMicros / 1e6),
        new SizePlan.Use("purge", ends / PURGED_ROWS_PER_SECOND));
  }
}
