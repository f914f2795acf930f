package dev.rondo.cluster.placement.share;

import dev.rondo.cluster.Lists;
import dev.rondo.cluster.membership.gossip.LeaseClaim;
import dev.rondo.cluster.membership.gossip.LeaseShare;
import java.util.List;

/**
 * Decides how many of its slots the leader's successor takes, so that its JIT compiler sees the
 * code of a leaseholder before a failover does. It takes them slowly, and only while all nodes have
 * CPU time to spare. Otherwise the cold code causes the very backlog that it is to prevent, and the
 * backlog lasts, because its batches span leaseholders. Not thread-safe.
 */
final class SuccessorTraining {
  /** Below this rate of the whole cluster, cold code keeps up after a failover. */
  private static final int MIN_RATE = 500;

  /** HotSpot optimizes a method after 5,000 to 15,000 calls, and a workload has several paths. */
  private static final int COMMANDS = 30_000;

  /** The delay that a step causes takes two seconds to show in a node's capacity. */
  private static final int WINDOWS_PER_STEP = 4 * DelayProbe.WINDOWS_PER_SECOND;

  private static final int STEPS_BACK = 2;

  /** Work on several slots costs more during a training, so one that does not advance ends. */
  private static final int MAX_STALLED_WINDOWS = 30 * DelayProbe.WINDOWS_PER_SECOND;

  /** Long enough to wait out the pauses of a rolling restart, and a load that is barely light. */
  private final Persistence mayBegin = new Persistence(30 * DelayProbe.WINDOWS_PER_SECOND);

  /** About how many commands this node has run as a leaseholder. */
  private double commands;

  /** The reads among them. The first load of a cluster is often an import, which has none. */
  private double reads;

  private int steps;
  private int calmWindows;
  private int stalledWindows;

  /** Counts a window of the {@link DelayProbe}, in which this node has run a part of all work. */
  void count(List<LeaseClaim> live, double part) {
    commands += part * commandsOf(live) / DelayProbe.WINDOWS_PER_SECOND;
    reads += part * readsOf(live) / DelayProbe.WINDOWS_PER_SECOND;
  }

  /**
   * Takes a step forward or back; called once in a window.
   *
   * @param isNext whether this node would lead if the leader failed
   * @param mayMove whether leases can move cheaply
   */
  void step(List<LeaseClaim> live, boolean isNext, boolean mayMove) {
    long coldRate = commands < COMMANDS ? commandsOf(live) : reads < COMMANDS ? readsOf(live) : 0;
    boolean isCold = isNext && coldRate >= (steps == 0 ? MIN_RATE : MIN_RATE / 2);
    boolean isPaused = !mayMove || commandsOf(live) < MIN_RATE / 2;
    boolean isCalm =
        isCold
            && !isPaused
            && Lists.all(live, each -> each.capacity() == LeaseClaim.Capacity.SPARE);
    stalledWindows = Math.min(stalledWindows + 1, MAX_STALLED_WINDOWS);
    calmWindows = isCalm && steps > 0 ? calmWindows + 1 : 0;
    if (mayBegin.hasLasted(isCalm && steps == 0) || calmWindows == WINDOWS_PER_STEP) {
      calmWindows = 0;
      stalledWindows = 0;
      steps = Math.min(LeaseShare.STEPS, steps + 1);
    } else if ((!isCold && !isPaused) || stalledWindows == MAX_STALLED_WINDOWS) {
      steps = Math.max(0, steps - STEPS_BACK);
    }
  }

  /** The steps of a {@link LeaseShare}; 0 while the node does not train. */
  int steps() {
    return steps;
  }

  private static long commandsOf(List<LeaseClaim> live) {
    return live.stream().mapToLong(LeaseClaim::commands).sum();
  }

  private static long readsOf(List<LeaseClaim> live) {
    return live.stream().mapToLong(LeaseClaim::reads).sum();
  }
}
