package dev.rondo.cluster.membership.gossip;

import dev.rondo.cluster.network.transport.NodeAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refutes claims against this node: that it is suspected, or that there is a newer report of it
 * than it wrote itself (of an earlier run with a better clock, or of another process with the same
 * id). It raises the incarnation, at a limited rate.
 */
final class Refutation {
  private static final Logger log = LoggerFactory.getLogger(Refutation.class);

  private final MemberTable table;
  private final long minIntervalNanos;
  private final long firstIncarnation;
  private long claimedIncarnation = -1;
  private volatile @Nullable NodeAddress olderTwin;
  private volatile boolean wasFromAfar;
  private boolean everRefuted;
  private long lastNanos;

  Refutation(MemberTable table, int minIntervalMillis) {
    this.table = table;
    this.firstIncarnation = table.self().member().incarnation();
    this.minIntervalNanos = TimeUnit.MILLISECONDS.toNanos(minIntervalMillis);
  }

  /** Another member has a newer report of this node than this node itself. */
  void claimed(ReportVersion version) {
    claimedIncarnation = Math.max(claimedIncarnation, version.incarnation());
  }

  /**
   * Another member has a report of this node. If that refutes this run's first report from another
   * address, a process with the same id is running. More heartbeats show that it ran first.
   */
  void seen(Member report) {
    Member self = table.self().member();
    long steps = report.incarnation() - firstIncarnation;
    if (steps > 0
        && steps <= Member.MAX_REFUTATION_STEPS
        && report.heartbeat() > self.heartbeat()
        && !report.hasLeft()
        && !report.busAddress().equals(self.busAddress())) {
      olderTwin = report.busAddress();
    }
  }

  /** The address of such a process; null if none is known. May be called on any thread. */
  @Nullable NodeAddress olderTwin() {
    return olderTwin;
  }

  /** Raises the incarnation if there is something to refute and enough time has passed. */
  boolean refute(long nowNanos) {
    Report self = table.self();
    long incarnation = self.member().incarnation();
    boolean claimed = claimedIncarnation >= incarnation;
    if (self.member().hasLeft()
        || olderTwin != null
        || !(claimed || isSuspectedBy(_ -> true))
        || (everRefuted && nowNanos - lastNanos < minIntervalNanos)) {
      return false;
    }
    long next = Math.max(incarnation, claimedIncarnation) + 1;
    if (next > Member.MAX_COUNTER) {
      log.error("cannot refute: incarnations are used up at {}", claimedIncarnation);
      claimedIncarnation = -1;
      return false;
    }
    if (claimed) {
      log.warn(
          "the cluster knows a newer report of this node ({}) than its own: is another process"
              + " running under its id?",
          self.member().id());
    }
    wasFromAfar =
        !claimed
            && !isSuspectedBy(witness -> witness.dataCentre().equals(self.member().dataCentre()));
    table.replaceSelf(self.at(next, self.member().heartbeat() + 1));
    claimedIncarnation = -1;
    everRefuted = true;
    lastNanos = nowNanos;
    return true;
  }

  /**
   * Whether only other data centres had made the last refuted claim. May be called on any thread.
   */
  boolean wasFromAfar() {
    return wasFromAfar;
  }

  private boolean isSuspectedBy(Predicate<Member> counts) {
    Member self = table.self().member();
    for (Report witness : table.reports()) {
      if (witness.suspects(self) && !table.isForeign(witness) && counts.test(witness.member())) {
        return true;
      }
    }
    return false;
  }
}
