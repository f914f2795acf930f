package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.membership.gossip.LeaseShare;
import dev.rondo.cluster.membership.gossip.LeaseShare.Phase;
import dev.rondo.cluster.membership.gossip.MemberState;
import dev.rondo.cluster.placement.share.Delay;
import dev.rondo.cluster.placement.share.ShareSettings;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.storage.Effort;
import dev.rondo.storage.key.Slots;
import java.time.Duration;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Nodes that start, stop or are slow, and the leases that they hold meanwhile. Lease shares
 * converge, every slot gets a leaseholder, and histories are linearizable.
 */
final class ShareSimulationTest {
  private static final Duration FAILOVER = Duration.ofSeconds(1);

  /** A cluster whose nodes have run long enough to count as warm. */
  private static SimCluster warm(Simulation simulation, int size) {
    SimCluster cluster = SimCluster.of(simulation, size).seeds(3).build();
    FormedRings.formed(cluster);
    assertThat(cluster.members).noneMatch(member -> member.node().shares().isCold());
    awaitFullShares(cluster, FAILOVER);
    simulation.runFor(Duration.ofSeconds(11));
    return cluster;
  }

  private static int leases(SimMember member) {
    return member.machine.isRunning() ? member.node().leases().count() : 0;
  }

  private static LeaseShare share(SimMember member) {
    return member.node().members().self().share();
  }

  private static void awaitFullShares(SimCluster cluster, Duration limit) {
    cluster.simulation.runUntil(
        "all shares are full",
        limit,
        () -> cluster.members.stream().allMatch(member -> share(member).isFull()));
    awaitLeaseholders(cluster, FAILOVER);
  }

  /** Each slot must have a leaseholder at some moment, also while leases keep moving. */
  private static void awaitLeaseholders(SimCluster cluster, Duration limit) {
    BitSet held = new BitSet();
    cluster.simulation.runUntil(
        "each slot has a leaseholder",
        limit,
        Duration.ofMillis(30),
        () -> {
          for (SimMember member : cluster.running()) {
            for (int slot = held.nextClearBit(0);
                slot < Slots.COUNT;
                slot = held.nextClearBit(slot + 1)) {
              held.set(slot, member.node().leases().held(slot) != null);
            }
          }
          return held.cardinality() == Slots.COUNT;
        });
  }

  /** The different numbers of leases that a node has until a condition holds. */
  private static List<Integer> leasesUntil(
      SimCluster cluster, SimMember member, BooleanSupplier end) {
    Set<Integer> counts = new LinkedHashSet<>();
    cluster.simulation.runUntil(
        "the leases have moved",
        Duration.ofSeconds(15),
        Duration.ofMillis(20),
        () -> {
          counts.add(leases(member));
          return end.getAsBoolean();
        });
    return List.copyOf(counts);
  }

  @Test
  void leasesLeaveAndReturnInStepsAndNoRequestFails() {
    Seeds.run(
        Seeds.count(1, 4),
        simulation -> {
          SimCluster cluster = warm(simulation, 3);
          SimMember node = cluster.member(1);
          int all = leases(node);
          Workload.start(cluster, LinearizabilitySimulationTest.busy(), Duration.ofSeconds(9));
          node.shutDown();
          assertThat(leasesUntil(cluster, node, () -> leases(node) == 0)).hasSizeGreaterThan(4);
          assertThat(node.machine.isRunning()).isTrue();
          simulation.runUntil(
              "it has stopped", Duration.ofSeconds(5), () -> !node.machine.isRunning());

          node.start();
          cluster.awaitService(Duration.ofSeconds(10));
          assertThat(node.node().shares().isCold()).isTrue();
          assertThat(cluster.ask(node, "SET a 1").text()).isEqualTo("OK");
          assertThat(leasesUntil(cluster, node, () -> leases(node) == all))
              .hasSizeGreaterThan(4)
              .isSorted();
          awaitFullShares(cluster, FAILOVER);
          assertThat(node.node().shares().isCold()).isFalse();
          cluster.heal();
          assertThat(cluster.history.operations())
              .filteredOn(operation -> operation.at != node)
              .allMatch(Operation::isDone);
          cluster.history.checkIsLinearizable();
        });
  }

  @Test
  void newNodeTakesNoLeaseWhileTheOthersRecoverFromItsJoin() {
    Seeds.run(
        Seeds.count(1, 4),
        simulation -> {
          SimCluster cluster = warm(simulation, 3);
          SimMember joining = cluster.add();
          joining.start();
          simulation.runUntil(
              "it is up",
              Duration.ofSeconds(60),
              Duration.ofMillis(20),
              () -> joining.node().members().self().state() == MemberState.UP);
          simulation.runFor(Duration.ofSeconds(2));
          assertThat(share(joining).steps()).isZero();
          awaitLeaseholders(cluster, FAILOVER);

          awaitFullShares(cluster, Duration.ofSeconds(15));
          assertThat(leases(joining)).isPositive();
        });
  }

  @ParameterizedTest
  @CsvSource({"3, CPU", "5, DISK"})
  void slowNodeShedsItsLeasesUntilItRecovers(int size, Delay.Cause cause) {
    Seeds.run(
        Seeds.count(1, 4),
        simulation -> {
          SimCluster cluster = warm(simulation, size);
          SimMember slow = cluster.member(1);
          if (cause == Delay.Cause.CPU) {
            slow.throttle(Duration.ofSeconds(25));
          } else {
            slow.slowDisk(80);
          }
          simulation.runFor(Duration.ofSeconds(9));
          assertThat(slow.node().shares().delay().cause()).isEqualTo(cause);
          for (int second = 0; second < 16; second++) {
            assertThat(share(slow)).isEqualTo(new LeaseShare(Phase.SLOW, 0));
            assertThat(leases(slow)).isZero();
            simulation.runFor(Duration.ofSeconds(1));
          }
          awaitLeaseholders(cluster, FAILOVER);
          slow.slowDisk(0);
          awaitFullShares(cluster, Duration.ofSeconds(20));
          assertThat(leases(slow)).isPositive();
        });
  }

  @Test
  void noLeaseMovesWhenAllNodesAreSlow() {
    Seeds.run(
        Seeds.count(1, 4),
        simulation -> {
          SimCluster cluster = warm(simulation, 3);
          cluster.members.forEach(member -> member.slowDisk(60 + 20 * member.id().actor()));
          simulation.runFor(Duration.ofSeconds(10));
          assertThat(cluster.members).allMatch(member -> share(member).isFull());
        });
  }

  @Test
  void nodesWithoutAShareTakeOverFromTheLastWarmOne() {
    Seeds.run(
        Seeds.count(1, 4),
        simulation -> {
          SimCluster cluster = warm(simulation, 3);
          cluster.shares = new ShareSettings(600_000, 0);
          for (SimMember cold : cluster.members.subList(0, 2)) {
            cold.crash();
            cold.start();
            cluster.awaitService(Duration.ofSeconds(10));
          }
          simulation.runUntil(
              "it has all leases", FAILOVER, () -> leases(cluster.member(2)) == Slots.COUNT);
          simulation.runFor(Duration.ofSeconds(12)); // a new failure detector is patient
          cluster.member(2).vanish();
          awaitLeaseholders(cluster, FAILOVER);
          assertThat(cluster.running()).noneMatch(member -> member.node().shares().isCold());
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void sharesConvergeAndHistoriesAreLinearizable(int size) {
    Seeds.run(
        Seeds.count(1, 4),
        simulation -> {
          SimCluster cluster = warm(simulation, size);
          RandomGenerator random = simulation.newRandom();
          for (int round = 0; round < Effort.of(2, 4); round++) {
            Workload.start(cluster, LinearizabilitySimulationTest.busy(), Duration.ofSeconds(8));
            SimMember node = cluster.member(random.nextInt(size));
            switch (random.nextInt(4)) {
              case 0 -> node.throttle(Duration.ofSeconds(7));
              case 1 -> node.slowDisk(60 + random.nextInt(60));
              case 2 -> node.shutDown();
              default -> node.crash();
            }
            for (int second = 0; second < 8; second++) {
              simulation.runFor(Duration.ofSeconds(1));
              if (!node.machine.isRunning()) {
                node.start();
              }
              awaitLeaseholders(cluster, Duration.ofSeconds(2));
            }
            cluster.endFaults();
          }
          cluster.heal();
          awaitFullShares(cluster, Duration.ofSeconds(100));
          cluster.history.checkAllAnswered();
          cluster.history.checkIsLinearizable();
        });
  }
}
