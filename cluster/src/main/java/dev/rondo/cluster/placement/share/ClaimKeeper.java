package dev.rondo.cluster.placement.share;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.rondo.cluster.Lists;
import dev.rondo.cluster.async.Timers;
import dev.rondo.cluster.membership.gossip.Leadership;
import dev.rondo.cluster.membership.gossip.LeaseClaim;
import dev.rondo.cluster.membership.gossip.LeaseClaim.Capacity;
import dev.rondo.cluster.membership.gossip.LeaseClaim.Role;
import dev.rondo.cluster.membership.gossip.LeaseShare;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.Membership;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the {@link ClaimPolicy} its input, and gossips the resulting claim. Thread-safe. */
public final class ClaimKeeper {
  private static final Logger LOG = LoggerFactory.getLogger(ClaimKeeper.class);

  // Shares of the CPU time.
  private static final double SATURATED = 0.85;
  private static final double BUSY = 0.5;

  /** How long after a transaction on all keys the next one finds the leases in place. */
  private static final int EXCLUSIVE_WINDOWS = 10_000 / DelayProbe.WINDOW_MILLIS;

  private final Membership membership;
  private final Supplier<Leadership> leaderships;
  private final Timers timers;
  private final ClaimPolicy policy;
  private volatile Supplier<Demand> demands = () -> Demand.NONE;

  @GuardedBy("this")
  private Demand last = Demand.NONE;

  @GuardedBy("this")
  private long lastMillis;

  @GuardedBy("this")
  private int exclusiveWindows;

  public ClaimKeeper(Membership membership, Supplier<Leadership> leaderships, Timers timers) {
    this.membership = membership;
    this.leaderships = leaderships;
    this.timers = timers;
    this.policy = new ClaimPolicy(membership.view().self().id());
    this.lastMillis = timers.monotonicMillis();
  }

  /** Sets the source that is sampled at the end of each window. */
  public void follow(Supplier<Demand> source) {
    demands = source;
  }

  synchronized void windowEnded(Delay delay) {
    Leadership leadership = leaderships.get();
    Member self = leadership.view().self();
    if (!leadership.nodes().contains(self.id())) {
      exclusiveWindows = 0;
      publish(LeaseClaim.NONE);
      return;
    }
    LeaseClaim claim = policy.windowEnded(measure(self.claim(), delay), leadership);
    exclusiveWindows = Math.max(0, exclusiveWindows - 1);
    publish(exclusiveWindows > 0 ? claim.exclusive() : claim);
  }

  @GuardedBy("this")
  private LeaseClaim measure(LeaseClaim published, Delay delay) {
    Demand before = last;
    long nowMillis = timers.monotonicMillis();
    long millis = Math.max(1, nowMillis - lastMillis);
    last = demands.get();
    lastMillis = nowMillis;
    return new LeaseClaim(
        0,
        Role.PLAIN,
        0,
        capacityOf(last, delay),
        steady(published.commands(), (last.commands() - before.commands()) * 1000 / millis),
        steady(published.reads(), (last.reads() - before.reads()) * 1000 / millis),
        steady(
            published.directCommands(),
            (last.directCommands() - before.directCommands()) * 1000 / millis),
        last.hasSentinelClients());
  }

  /** Each report makes a new view on all members, so a small change of a rate is not sent. */
  private static int steady(int published, long rate) {
    return 5 * Math.abs(rate - published) > published
        ? Math.clamp(rate, 0, Integer.MAX_VALUE)
        : published;
  }

  private static Capacity capacityOf(Demand demand, Delay delay) {
    if (delay.usualMillis() >= Delay.CONGESTED_MILLIS || demand.loopLoad() >= SATURATED) {
      return Capacity.SATURATED;
    }
    return Math.max(demand.loopLoad(), demand.machineLoad()) >= BUSY
        ? Capacity.BUSY
        : Capacity.SPARE;
  }

  /**
   * Whether this node's delay comes from running the commands of all others. If it shed its leases
   * for that, it would only pass the overload on. With idle event loops, the cause may be a bad
   * disk, unless the same load has made another node slow.
   */
  synchronized boolean isOverloadedAsLeader() {
    Leadership leadership = leaderships.get();
    Member self = leadership.view().self();
    boolean isTraining =
        Lists.any(leadership.view().live(), each -> each.claim().role() == Role.TRAINING);
    return (leadership.isGathered() || isTraining)
        && self.id().equals(leadership.leader())
        && self.claim().capacity() == Capacity.SATURATED
        && (last.loopLoad() >= BUSY
            || Lists.any(
                leadership.view().live(),
                each ->
                    !each.id().equals(self.id()) && each.share().phase() == LeaseShare.Phase.SLOW));
  }

  /** Makes this node, the leader, request all leases for a while. */
  public synchronized void gather() {
    Leadership leadership = leaderships.get();
    if (leadership.view().self().id().equals(leadership.leader())
        && (exclusiveWindows > 0 || !leadership.isGathered())) {
      exclusiveWindows = EXCLUSIVE_WINDOWS;
      publish(leadership.view().self().claim().exclusive());
    }
  }

  private void publish(LeaseClaim claim) {
    LeaseClaim before = membership.view().self().claim();
    if (claim.role() != before.role() || claim.number() != before.number()) {
      LOG.info("this node's claim for leases is {} with the role {}", claim.number(), claim.role());
    }
    if (!claim.equals(before)) {
      membership.setClaim(claim);
    }
  }
}
