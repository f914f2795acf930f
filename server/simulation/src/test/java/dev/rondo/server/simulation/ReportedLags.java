package dev.rondo.server.simulation;

import dev.rondo.cluster.region.RegionLag;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * What the nodes promise with their lags. The report of any node binds its whole region, for ever.
 */
final class ReportedLags {
  private static final long LOOK_NANOS = 50_000_000;

  /** The clocks of two nodes may differ in their rates by a tenth. */
  private static final int DRIFT = 9;

  private record Pair(String reader, String writer) {}

  private final SimCluster cluster;
  private final Map<Pair, Long> upToNanos = new HashMap<>();
  private final Map<SimMember, Long> clockNanos = new HashMap<>();

  /** A clock that stands still measures no lag, so no promise before its end counts. */
  private long suspendedNanos;

  ReportedLags(SimCluster cluster) {
    this.cluster = cluster;
    look();
  }

  private void look() {
    long nowNanos = cluster.simulation.nowNanos();
    for (SimMember member : cluster.present()) {
      long clock = member.machine.nanoClock().getAsLong();
      Long before = clockNanos.put(member, clock);
      if (before != null && clock >= before && clock - before < LOOK_NANOS * 9 / 10) {
        suspendedNanos = nowNanos + LOOK_NANOS;
      }
    }
    for (SimMember member : cluster.running()) {
      if (member.takesClients() && !cluster.left.contains(member)) {
        member.node().regionProgress().lags().forEach(lag -> note(member, lag, nowNanos));
      }
    }
    var _ = cluster.simulation.after(LOOK_NANOS, "lags", this::look);
  }

  private void note(SimMember member, RegionLag lag, long nowNanos) {
    if (!lag.isKnown()) {
      return;
    }
    long lagNanos = Duration.ofMillis(lag.millis() + 2).toNanos();
    long promisedNanos = nowNanos - lagNanos - lagNanos / DRIFT;
    if (promisedNanos > suspendedNanos) {
      upToNanos.merge(new Pair(member.dataCentre(), lag.region().name()), promisedNanos, Math::max);
    }
  }

  /** A read in one region must show the writes that another has acknowledged before this time. */
  long upToNanos(String reader, String writer) {
    return upToNanos.getOrDefault(new Pair(reader, writer), 0L);
  }
}
