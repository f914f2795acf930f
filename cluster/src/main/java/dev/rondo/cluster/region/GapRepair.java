package dev.rondo.cluster.region;

import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.network.transport.RegionMessages.Doubt;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides when this region compares its copies with the others, to get the writes that no stream
 * brings. The first node of the region that counts leads the comparisons, one at a time. Times are
 * monotonic. Not thread-safe.
 */
final class GapRepair {
  /** After this time, a region with a long backlog no longer delays the comparison with others. */
  private static final long PATIENCE_MILLIS = 60_000;

  private static final long PAUSE_MILLIS = 1000;

  /** After a comparison that proves nothing, the same writes are still missing. */
  private static final long INCONCLUSIVE_PAUSE_MILLIS = 5000;

  private final RegionProgress.Dependencies uses;
  private final RegionState state;
  private final MemberReports reports;
  private final Watermarks watermarks;

  /** The sources of the comparisons that this node has led. Its first one has all slots. */
  private final Set<NodeId> merged = new HashSet<>();

  private @Nullable RegionComparison running;
  private long nextMillis;

  /** The last time at which no write was missing. */
  private long completeMillis;

  GapRepair(RegionProgress.Dependencies uses, MemberReports reports, Watermarks watermarks) {
    this.uses = uses;
    this.state = uses.state();
    this.reports = reports;
    this.watermarks = watermarks;
    this.nextMillis = now();
    this.completeMillis = nextMillis;
  }

  private long now() {
    return uses.timers().monotonicMillis();
  }

  boolean hasMergedAll(List<NodeId> members) {
    return merged.containsAll(members);
  }

  /** Ends the comparison if it is done, cannot be done, or is not needed any more. */
  void endComparison() {
    RegionComparison comparison = running;
    if (comparison == null) {
      return;
    }
    if (comparison.epoch != state.epoch()) {
      running = null;
    } else if (comparison.isDone()) {
      running = null;
      merged.addAll(comparison.sources);
      boolean proves = comparison.isConclusive;
      nextMillis = now() + (proves ? PAUSE_MILLIS : INCONCLUSIVE_PAUSE_MILLIS);
      for (Doubt doubt : proves ? comparison.doubts : List.<Doubt>of()) {
        watermarks.of(doubt).compared(doubt.sender(), comparison.sources, comparison.beganMillis);
      }
    } else if (!leads()
        || !Lists.all(comparison.sources, reports::counts)
        || Collections.disjoint(comparison.doubts, watermarks.doubts(now()))) {
      running = null;
    }
  }

  private boolean leads() {
    return state.regions().nodes().stream()
        .filter(reports::counts)
        .findFirst()
        .equals(Optional.of(state.self()));
  }

  /** The comparison that this node leads, which may begin with this call; null for none. */
  @Nullable RegionComparison comparison() {
    if (running == null) {
      running = due();
    }
    return running;
  }

  private @Nullable RegionComparison due() {
    long now = now();
    List<NodeId> sources = reports.sources();
    if (watermarks.missing(sources, now).isEmpty()) {
      completeMillis = now;
      return null;
    }
    List<NodeId> behind = new ArrayList<>();
    for (Region region : state.regions().others()) {
      if (region.nodes().stream().anyMatch(reports::isBehind)) {
        behind.addAll(region.nodes());
      }
    }
    if (now < nextMillis
        || !leads()
        || !reports.isSteady(now)
        || (!behind.isEmpty() && now - completeMillis < PATIENCE_MILLIS)) {
      return null;
    }
    List<NodeId> drained = Lists.filter(sources, node -> !behind.contains(node));
    List<Doubt> doubts =
        Lists.filter(watermarks.missing(drained, now), doubt -> !behind.contains(doubt.sender()));
    return doubts.isEmpty()
        ? null
        : new RegionComparison(uses, doubts, drained, watermarks.slotsOf(doubts));
  }
}
