package dev.rondo.server.tools.bench;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The results of a run.
 *
 * @param writes null if the workload does not check them
 * @param errors how often each message occurred
 * @param cpu null if it is unknown
 */
public record BenchReport(
    IntervalStats total,
    @Nullable Writes writes,
    Map<String, Long> errors,
    List<IntervalStats> phases,
    List<IntervalStats> intervals,
    @Nullable CpuCost cpu) {
  /** This report with the CPU time of the servers. */
  public BenchReport with(@Nullable CpuCost use) {
    return new BenchReport(total, writes, errors, phases, intervals, use);
  }

  /**
   * The updates of sessions, including the warm-up.
   *
   * @param lost found by reads during the run or after it
   * @param unverifiedSessions those that could not be read after the run
   */
  public record Writes(long acknowledged, long lost, long unverifiedSessions) {
    @Override
    public String toString() {
      return lost
          + " of "
          + acknowledged
          + " acknowledged writes lost"
          + (unverifiedSessions == 0
              ? ""
              : "; " + unverifiedSessions + " sessions could not be verified");
    }
  }
}
