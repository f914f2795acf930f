package dev.rondo.cluster.node.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.KeptInMemory;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.membership.gossip.Affiliation;
import dev.rondo.cluster.membership.gossip.LeaseClaim;
import dev.rondo.cluster.membership.gossip.LeaseShare;
import dev.rondo.cluster.membership.gossip.Member;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.membership.gossip.Membership;
import dev.rondo.cluster.membership.gossip.MembershipConfig;
import dev.rondo.cluster.network.transport.NodeAddress;
import dev.rondo.cluster.placement.ringchange.RingHolder;
import dev.rondo.cluster.ring.Plan;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.TokenAllocator;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.simulation.SimNetwork;
import dev.rondo.cluster.simulation.SimNode;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.cluster.upgrade.ClusterVersion;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** The states of a node that is removed from a ring, or cannot write. */
class MemberLifecycleTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId OTHER = new NodeId(2);
  private static final NodeId STRANGER = new NodeId(3);
  private static final NodeAddress ADDRESS = new NodeAddress("localhost", 1);
  private static final TokenAllocator ALLOCATOR = new TokenAllocator(OTHER);
  private static final Ring BOTH = ALLOCATOR.create(List.of(node(SELF), node(OTHER)), 1);

  private final RingHolder rings = new RingHolder(SELF, new KeptInMemory(), Runnable::run);
  private final Membership membership = membership();
  private final MemberLifecycle life = new MemberLifecycle(0, 0, 0);
  private boolean refusesWrites;

  private static RingNode node(NodeId id) {
    return new RingNode(id, 1, "", "");
  }

  private Membership membership() {
    SimNetwork network = new SimNetwork(new Simulation(1), UnaryOperator.identity());
    SimNode machine = network.addNode(SELF, ADDRESS);
    return new Membership(
        MembershipConfig.DEFAULTS,
        new Member(
            SELF,
            1,
            0,
            MemberState.UP,
            ADDRESS,
            ADDRESS,
            "",
            "",
            1,
            0,
            ClusterVersion.CURRENT,
            0,
            0,
            false,
            LeaseShare.FULL,
            0,
            Affiliation.NONE,
            LeaseClaim.NONE),
        List.of(),
        machine.transport(),
        machine.scheduler(),
        machine.nanoClock(),
        machine.newRandom(),
        rings);
  }

  private void tick(long nowNanos) {
    Topology topology = rings.topology();
    membership.setState(
        life.next(
            new MemberLifecycle.Situation(
                membership.view(),
                topology,
                rings.isDeclaredLost(),
                rings.isDismissed(),
                false,
                false,
                refusesWrites,
                false),
            nowNanos));
  }

  private MemberState state() {
    return membership.view().self().state();
  }

  /** Another thread may look at the ring before its listeners were notified. */
  @Test
  void departedNodeDoesNotJoinAgain() {
    Topology leaving =
        Topology.of(BOTH).begin(Plan.Kind.LEAVE, ALLOCATOR.leave(BOTH, SELF), List.of(), OTHER);
    Topology switching = leaving.advance(OTHER).advance(OTHER);
    rings.propose(Topology.of(BOTH));
    rings.propose(switching);
    rings.addListener((_, _) -> tick(1));
    rings.propose(switching.advance(OTHER));
    assertThat(state()).isEqualTo(MemberState.UP);
    life.leave(2, 10);
    tick(3);
    assertThat(state()).isEqualTo(MemberState.UP);
    life.deliversHints(true);
    tick(12);
    assertThat(state()).isEqualTo(MemberState.UP);
    tick(12 + MemberLifecycle.LAST_HINTS_NANOS);
    assertThat(state()).isEqualTo(MemberState.LEFT);
  }

  @Test
  void nodeOutsideOfWinningRingJoinsIt() {
    rings.propose(Topology.of(BOTH));
    tick(1);
    assertThat(state()).isEqualTo(MemberState.UP);
    TokenAllocator foreign = new TokenAllocator(STRANGER);
    Ring others = foreign.create(List.of(node(STRANGER)), 1);
    rings.propose(Topology.of(foreign.join(others, node(OTHER))));
    tick(2);
    assertThat(state()).isEqualTo(MemberState.JOINING);
  }

  @Test
  void yieldsWhileItRefusesWrites() {
    rings.propose(Topology.of(ALLOCATOR.create(List.of(node(SELF)), 1)));
    refusesWrites = true;
    tick(1);
    tick(2);
    assertThat(state()).isEqualTo(MemberState.CATCHING_UP);
    refusesWrites = false;
    tick(3);
    assertThat(state()).isEqualTo(MemberState.UP);
  }

  @Test
  void fullDiskLetsAPlanContinueInTurns() {
    Ring alone = ALLOCATOR.create(List.of(node(SELF)), 1);
    rings.propose(Topology.of(alone));
    refusesWrites = true;
    tick(1);
    rings.propose(
        Topology.of(alone)
            .begin(Plan.Kind.JOIN, ALLOCATOR.join(alone, node(OTHER)), List.of(), OTHER));
    tick(2);
    tick(3);
    assertThat(state()).isEqualTo(MemberState.UP);
    tick(3 + MemberLifecycle.UP_FOR_PLAN_NANOS);
    assertThat(state()).isEqualTo(MemberState.CATCHING_UP);
  }
}
