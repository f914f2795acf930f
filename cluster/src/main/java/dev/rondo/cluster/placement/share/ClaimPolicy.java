package dev.rondo.cluster.placement.share;

import dev.rondo.cluster.Lists;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Leadership;
import dev.rondo.cluster.membership.gossip.LeaseClaim;
import dev.rondo.cluster.membership.gossip.LeaseClaim.Capacity;
import dev.rondo.cluster.membership.gossip.LeaseClaim.Role;
import dev.rondo.cluster.membership.gossip.LeaseShare;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MembershipView;
import java.util.List;
import java.util.Objects;

/**
 * Decides on a node's {@link LeaseClaim}: whether it becomes the leader, and whether it takes its
 * own slots from the leader. It has no clock, and counts the windows of the {@link DelayProbe}. Not
 * thread-safe.
 */
final class ClaimPolicy {
  private static final int SECOND = DelayProbe.WINDOWS_PER_SECOND;

  /** Fewer commands in a second are no reason to change the leader. */
  private static final int MIN_FOLLOWED_RATE = 100;

  /** Relief ends below this part of the rate that has saturated the leader. */
  private static final double RELIEVED = 0.6;

  private final NodeId self;
  private final Persistence hasClients = new Persistence(8 * SECOND);
  private final Persistence leaderIsSaturated = new Persistence(5 * SECOND);
  private final Persistence loadHasFallen = new Persistence(30 * SECOND);
  private final Persistence directClientsHaveGone = new Persistence(30 * SECOND);
  private final SuccessorTraining training = new SuccessorTraining();

  private int number;
  private boolean servesDirect;

  /** The rate of the cluster when this node began to relieve the leader; 0 while it does not. */
  private long saturatingRate;

  ClaimPolicy(NodeId self) {
    this.self = self;
  }

  /**
   * A window has ended.
   *
   * @param measured this node's load in that window
   * @return the load with this node's number and role
   */
  LeaseClaim windowEnded(LeaseClaim measured, Leadership leadership) {
    MembershipView view = leadership.view();
    List<LeaseClaim> live =
        leadership.nodes().stream()
            .filter(view::isLive)
            .map(node -> node.equals(self) ? measured : leadership.claimOf(node))
            .toList();
    NodeId leader = Objects.requireNonNull(leadership.leader());
    boolean leads = leader.equals(self);
    LeaseClaim ofLeader = leads ? measured : leadership.claimOf(leader);
    long rate = live.stream().mapToLong(LeaseClaim::commands).sum();

    boolean mayMove = areOthersServing(leadership);
    boolean attracts =
        hasClients.hasLasted(mayMove && !leads && attractsLeases(measured, ofLeader, live));
    if (2 * live.size() > leadership.nodes().size()
        && view.self().isInFullService()
        && (attracts || (leads && hasSucceeded(leadership)))) {
      number =
          leadership.nodes().stream()
                  .mapToInt(node -> leadership.claimOf(node).number())
                  .max()
                  .orElseThrow()
              + 1;
    }
    followDirectClients(rate, live.stream().mapToLong(LeaseClaim::directCommands).sum());
    relieve(rate, ofLeader.capacity(), !leads && measured.capacity() == Capacity.SPARE);
    training.count(live, ownPart(leads, live.size(), leadership));
    training.step(
        live,
        self.equals(leadership.successor()),
        mayMove && view.self().share().phase() != LeaseShare.Phase.SLOW);
    return measured.with(number, role(), steps());
  }

  /**
   * Leases do not move for clients or for training while a node is away. No slot becomes clean
   * then, so the new leaseholder would write back every key that is read.
   */
  private boolean areOthersServing(Leadership leadership) {
    MembershipView view = leadership.view();
    return Lists.all(
        leadership.nodes(),
        node -> {
          Member other = view.member(node);
          return node.equals(self)
              || (other != null && view.isLive(node) && other.isInFullService());
        });
  }

  private static boolean attractsLeases(LeaseClaim own, LeaseClaim leader, List<LeaseClaim> live) {
    return own.commands() >= Math.max(MIN_FOLLOWED_RATE, 2L * leader.commands())
        && Lists.all(live, each -> each.commands() <= own.commands() && !each.hasSentinelClients());
  }

  /**
   * Whether this node leads in place of others, which must not take the leases back. Its own
   * suspicion is not enough: two nodes without a link would outbid each other forever.
   */
  private boolean hasSucceeded(Leadership leadership) {
    MembershipView view = leadership.view();
    List<NodeId> above = leadership.above(self);
    return !above.isEmpty()
        && Lists.all(
            above,
            node -> {
              Member member = view.member(node);
              return member == null
                  || !member.isInFullService()
                  || view.status(node) == MembershipView.Status.DOWN;
            });
  }

  private void followDirectClients(long rate, long directRate) {
    boolean haveGone = directClientsHaveGone.hasLasted(servesDirect && 8 * directRate < rate);
    servesDirect = servesDirect ? !haveGone : directRate > 0 && 4 * directRate >= rate;
  }

  private void relieve(long rate, Capacity ofLeader, boolean canHelp) {
    boolean isSaturated = ofLeader == Capacity.SATURATED;
    boolean ends = loadHasFallen.hasLasted(rate < RELIEVED * saturatingRate && !isSaturated);
    if (leaderIsSaturated.hasLasted(saturatingRate == 0 && isSaturated && canHelp)) {
      saturatingRate = rate;
    } else if (ends) {
      saturatingRate = 0;
    }
  }

  /** About which part of the cluster's commands this node runs. */
  private double ownPart(boolean leads, int liveNodes, Leadership leadership) {
    int accepted =
        Math.min(leadership.view().self().share().steps(), leads ? LeaseShare.STEPS : steps());
    return (double) accepted
        / LeaseShare.STEPS
        / (leads && leadership.isGathered() ? 1 : liveNodes);
  }

  private Role role() {
    if (saturatingRate > 0) {
      return Role.RELIEVING;
    }
    return servesDirect ? Role.DIRECT : training.steps() > 0 ? Role.TRAINING : Role.PLAIN;
  }

  private int steps() {
    return saturatingRate > 0 || servesDirect ? LeaseShare.STEPS : training.steps();
  }
}
