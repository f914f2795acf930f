package dev.rondo.cluster.ringchange;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.KeptInMemory;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.Plan;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.TokenAllocator;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.ring.TopologyCodec;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What becomes of the lease name when a newer ring arrives. */
final class RingHolderTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId OTHER = new NodeId(2);
  private static final List<RingNode> NODES =
      List.of(new RingNode(SELF, 1, "", ""), new RingNode(OTHER, 1, "", ""));
  private static final Ring UNNAMED = new TokenAllocator(SELF).create(NODES, 1);
  private static final int NAME = UNNAMED.named().leaseName();

  private final KeptInMemory file = new KeptInMemory();
  private final RingHolder rings = new RingHolder(SELF, file);

  @BeforeEach
  void completeUpgrade() {
    rings.propose(UNNAMED);
    assertThat(rings.needsUpgradedNodes()).isFalse();
    rings.propose(Topology.of(UNNAMED).named(SELF));
    assertThat(rings.needsUpgradedNodes()).isTrue();
  }

  /** Made by another node at the same time as the named ring, which it replaces. */
  private static Topology concurrentPlan() {
    Ring target = new TokenAllocator(OTHER).leave(UNNAMED, OTHER);
    return Topology.of(UNNAMED).begin(Plan.Kind.LEAVE, target, List.of(), OTHER);
  }

  private Topology afterRestart() {
    return new RingHolder(SELF, file).topology();
  }

  @Test
  void aPlanWithoutTheNameGetsItAndKeepsItsEpoch() {
    Topology plan = concurrentPlan();

    rings.offer(TopologyCodec.encode(plan));

    assertThat(afterRestart().epoch()).isEqualTo(plan.epoch());
    assertThat(afterRestart().origin().leaseName()).isEqualTo(NAME);
    assertThat(afterRestart().target().leaseName()).isEqualTo(NAME);
  }

  @Test
  void aRingWithoutTheNameIsReplacedByOneThatHasIt() {
    Topology cancelled = concurrentPlan().cancel(OTHER);

    rings.offer(TopologyCodec.encode(cancelled));

    assertThat(afterRestart().supersedes(cancelled)).isTrue();
    assertThat(afterRestart().ring().leaseName()).isEqualTo(NAME);
  }

  @Test
  void theWinnerOfSeparatelyFoundedRingsKeepsItsName() {
    Topology foreign = Topology.of(new TokenAllocator(OTHER).create(NODES, 1)).named(OTHER);

    rings.offer(TopologyCodec.encode(foreign));

    assertThat(rings.leaseName()).isEqualTo(foreign.ring().leaseName()).isNotIn(0, NAME);
  }
}
