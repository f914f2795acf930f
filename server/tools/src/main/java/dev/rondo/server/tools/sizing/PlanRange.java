package dev.rondo.server.tools.sizing;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The plans for one load at the low and at the high end of the {@link Costs}. */
public record PlanRange(SizePlan.Load load, SizePlan low, SizePlan high) {
  /** What the sessions of docs/reference/PERFORMANCE.md reach. */
  private static final double TYPICAL_COMPRESSION_RATIO = 3;

  private static final Comparator<PlanRange> BY_NODES =
      Comparator.<PlanRange>comparingInt(range -> range.high().nodes())
          .thenComparingInt(range -> range.low().nodes());

  /**
   * The smallest sufficient clusters.
   *
   * @throws IllegalArgumentException when the largest cluster is too small at the high end
   */
  public static PlanRange of(SizePlan.Load load, SizePlan.Machine machine) {
    return new PlanRange(load, SizePlan.of(load, machine.lowEnd()), SizePlan.of(load, machine));
  }

  /** The load on the given number of nodes. */
  public static PlanRange withNodes(int nodes, SizePlan.Load load, SizePlan.Machine machine) {
    return new PlanRange(
        load,
        SizePlan.withNodes(nodes, load, machine.lowEnd()),
        SizePlan.withNodes(nodes, load, machine));
  }

  /**
   * The kind of client and the compression that need the fewest nodes; empty if no setup needs
   * fewer than this one. Of equal setups, the one that changes least wins.
   */
  public Optional<PlanRange> smallerSetup(SizePlan.Machine machine) {
    double otherRatio = load.compressionRatio() > 1 ? 1 : TYPICAL_COMPRESSION_RATIO;
    PlanRange best = this;
    for (SizePlan.Load setup :
        List.of(
            load.withSetup(true, load.compressionRatio()),
            load.withSetup(load.clusterClients(), otherRatio),
            load.withSetup(true, otherRatio))) {
      if (SizePlan.withNodes(high.nodes(), setup, machine).isEnough()) {
        PlanRange range = of(setup, machine);
        best = BY_NODES.compare(range, best) < 0 ? range : best;
      }
    }
    return best.equals(this) ? Optional.empty() : Optional.of(best);
  }
}
