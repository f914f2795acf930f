package dev.rondo.server.simulation;

import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.storage.entry.Entry;
import dev.rondo.storage.key.Key;
import dev.rondo.storage.version.Dot;
import dev.rondo.storage.version.RowVersion;
import java.util.concurrent.TimeUnit;

/**
 * Checks that a node that returns to service has every write that was acknowledged before it began
 * to catch up. Holds as long as one node at a time is unreachable, so that all nodes with hints for
 * it are running.
 */
final class CatchUpCheck {
  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private final SimCluster cluster;
  private final SimMember member;
  private long beganNanos;
  private long incarnation;
  private MemberState state = MemberState.UP;

  private CatchUpCheck(SimCluster cluster, SimMember member) {
    this.cluster = cluster;
    this.member = member;
  }

  static void watch(SimCluster cluster, SimMember member) {
    new CatchUpCheck(cluster, member).look();
  }

  private void look() {
    if (member.machine.isRunning() && !member.machine.isPaused()) {
      var self = member.node().members().self();
      boolean begins = state == MemberState.UP || state == MemberState.JOINING;
      if (self.state() != MemberState.UP && (begins || self.incarnation() != incarnation)) {
        beganNanos = cluster.simulation.nowNanos();
      } else if (self.state() == MemberState.UP && state != MemberState.UP) {
        check();
      }
      state = self.state();
      incarnation = self.incarnation();
    }
    var _ = cluster.simulation.after(LOOK_NANOS, "look", this::look);
  }

  private void check() {
    Ring ring = member.node().ring();
    for (Operation operation : cluster.history.operations()) {
      Key key = operation.command.key();
      if (!operation.isDone()
          || operation.endedNanos() >= beganNanos
          || ring == null
          || !ring.preferenceList(key.slot()).contains(member.id())
          || cluster.history.isOnlyForRepair(key)) {
        continue;
      }
      Entry copy = member.applied(key);
      RowVersion clock = copy == null ? RowVersion.EMPTY : copy.version();
      for (Dot dot : operation.dots) {
        if (!clock.clock().includes(dot)) {
          throw new AssertionError(
              "node %s is in service, but lacks %s of %s: it has %s"
                  .formatted(member, dot, operation, clock));
        }
      }
    }
  }
}
