package dev.rondo.cluster.placement.ringchange;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.KeptInMemory;
import dev.rondo.cluster.NodeId;
import dev.rondo.cluster.ring.ClusterIdentity;
import dev.rondo.cluster.ring.Donors;
import dev.rondo.cluster.ring.Plan;
import dev.rondo.cluster.ring.Ring;
import dev.rondo.cluster.ring.RingNode;
import dev.rondo.cluster.ring.TokenAllocator;
import dev.rondo.cluster.ring.Topology;
import dev.rondo.cluster.ring.TopologyCodec;
import dev.rondo.cluster.upgrade.ClusterVersion;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of the cluster version and the donors when a newer ring arrives. */
final class RingHolderTest {
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId OTHER = new NodeId(2);
  private static final NodeId DONOR = new NodeId(3);
  private static final List<RingNode> NODES =
      List.of(new RingNode(SELF, 1, "", ""), new RingNode(OTHER, 1, "", ""));
  private static final Ring OLD =
      new TokenAllocator(SELF)
          .create(NODES, 1)
          .with(ClusterIdentity.of(SELF, ClusterVersion.PREVIOUS));
  private static final ClusterIdentity UPGRADED = OLD.identity().upgradedTo(ClusterVersion.CURRENT);
  private static final Ring WINNER = OLD.with(ClusterIdentity.of(OTHER, ClusterVersion.CURRENT));

  private final KeptInMemory file = new KeptInMemory();
  private final RingHolder rings = new RingHolder(SELF, file, Runnable::run);

  @BeforeEach
  void completeUpgrade() {
    rings.propose(OLD);
    assertThat(rings.clusterVersion()).isEqualTo(ClusterVersion.PREVIOUS);
    rings.propose(Topology.of(OLD).with(UPGRADED, SELF));
    assertThat(rings.clusterVersion()).isEqualTo(ClusterVersion.CURRENT);
  }

  /** Made by another node at the same time as the upgraded ring, which it replaces. */
  private static Topology concurrentPlan() {
    Ring target = new TokenAllocator(OTHER).leave(OLD, OTHER);
    return Topology.of(OLD).begin(Plan.Kind.LEAVE, target, List.of(), OTHER);
  }

  private Topology afterRestart() {
    return new RingHolder(SELF, file, Runnable::run).topology();
  }

  @Test
  void aPlanWithoutTheNewVersionGetsItAndKeepsItsEpoch() {
    Topology plan = concurrentPlan();

    rings.offer(TopologyCodec.encode(plan));

    assertThat(afterRestart().epoch()).isEqualTo(plan.epoch());
    assertThat(afterRestart().origin().identity()).isEqualTo(UPGRADED);
    assertThat(afterRestart().target().identity()).isEqualTo(UPGRADED);
  }

  @Test
  void aRingWithoutTheNewVersionIsReplacedByOneThatHasIt() {
    Topology cancelled = concurrentPlan().cancel(OTHER);

    rings.offer(TopologyCodec.encode(cancelled));

    assertThat(afterRestart().supersedes(cancelled)).isTrue();
    assertThat(afterRestart().ring().identity()).isEqualTo(UPGRADED);
  }

  @Test
  void theWinnerOfSeparatelyFoundedRingsKeepsItsIdentity() {
    ClusterIdentity identity = ClusterIdentity.of(OTHER, ClusterVersion.PREVIOUS);
    rings.offer(TopologyCodec.encode(Topology.of(OLD).with(identity, OTHER)));

    assertThat(rings.ring().identity()).isEqualTo(identity);
  }

  @Test
  void donorsSurviveANewerRingAndArriveWithAnOlderOne() {
    Topology older = afterRestart();
    rings.record(Donors.of(List.of(DONOR)));
    rings.offer(TopologyCodec.encode(concurrentPlan().cancel(OTHER)));
    rings.offer(TopologyCodec.encode(older, Donors.of(List.of(OTHER))));

    assertThat(new RingHolder(SELF, file, Runnable::run).donors().active())
        .containsExactly(OTHER, DONOR);
    assertThat(afterRestart().epoch()).isGreaterThan(older.epoch());
  }

  @Test
  void anEndedHandoverIsRevivedOnlyByItsDonor() {
    rings.record(Donors.of(List.of(DONOR)));
    rings.record(rings.donors().nextStepOf(DONOR));
    rings.record(Donors.of(List.of(DONOR)));
    assertThat(rings.donors().active()).isEmpty();

    rings.record(rings.donors().nextStepOf(DONOR));
    assertThat(rings.donors().active()).containsExactly(DONOR);

    rings.record(Donors.forgotten(DONOR));
    rings.record(rings.donors().nextStepOf(DONOR));
    assertThat(rings.donors().and(List.of(DONOR))).isEmpty();
  }

  @Test
  void activeAndForgottenDonorsAreCarriedToTheWinningCluster() {
    Donors carried = Donors.of(List.of(DONOR)).merged(Donors.forgotten(new NodeId(4)));
    rings.record(carried.merged(ended(new NodeId(5))));

    rings.propose(WINNER);

    assertThat(new RingHolder(SELF, file, Runnable::run).donors()).isEqualTo(carried);
  }

  @Test
  void aNodeOfTheWinningClusterIsNotForgottenByTheLosingOne() {
    rings.record(Donors.forgotten(OTHER).merged(Donors.forgotten(DONOR)));

    rings.offer(TopologyCodec.encode(Topology.of(WINNER), ended(DONOR)));

    assertThat(rings.donors()).isEqualTo(ended(DONOR));
  }

  @ParameterizedTest
  @ValueSource(ints = {ClusterVersion.PREVIOUS, ClusterVersion.CURRENT})
  void followersAreSavedWithTheWinningRingWhateverTheLosingOneRecorded(int losingVersion) {
    KeptInMemory saved = new KeptInMemory();
    RingHolder holder = new RingHolder(SELF, saved, Runnable::run);
    holder.propose(OLD.with(ClusterIdentity.of(SELF, losingVersion)));
    holder.record(ended(DONOR));
    holder.followedBy(_ -> List.of(DONOR));

    holder.propose(WINNER);

    assertThat(new RingHolder(SELF, saved, Runnable::run).donors().active()).containsExactly(DONOR);
  }

  private static Donors ended(NodeId donor) {
    return Donors.of(List.of(donor)).nextStepOf(donor);
  }

  @Test
  void theDiskFormatRisesBeforeTheVersionIsVisibleAndAfterARestart() {
    KeptInMemory saved = new KeptInMemory();
    RingHolder holder = new RingHolder(SELF, saved, Runnable::run);
    List<Integer> versionsAtUpgrade = new ArrayList<>();
    holder.upgradesFormatWith(() -> versionsAtUpgrade.add(holder.clusterVersion()));
    holder.propose(OLD);
    assertThat(versionsAtUpgrade).isEmpty();

    holder.propose(Topology.of(OLD).with(UPGRADED, SELF));
    RingHolder restarted = new RingHolder(SELF, saved, Runnable::run);
    restarted.upgradesFormatWith(() -> versionsAtUpgrade.add(restarted.clusterVersion()));

    assertThat(versionsAtUpgrade).containsExactly(ClusterVersion.PREVIOUS, ClusterVersion.CURRENT);
  }
}
