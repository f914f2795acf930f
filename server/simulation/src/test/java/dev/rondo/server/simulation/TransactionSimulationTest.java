package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.simulation.SimCommand.Kind;
import dev.rondo.storage.Effort;
import dev.rondo.storage.key.Slots;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/**
 * Transactions over 1 to 5 slots, in a cluster whose leader holds all leases, are as isolated as on
 * a single server: no client sees a part of one, and they have the effect of one order. That also
 * holds while the leases spread and gather.
 */
final class TransactionSimulationTest {
  private static final Duration STORM = Duration.ofSeconds(Effort.of(6, 10));

  private static List<Workload> transactions() {
    Workload any =
        new Workload(
            List.of(Kind.GET_GROUP, Kind.SET_GROUP),
            SimClient.keys("g", 6),
            SimClient.thinking(40));
    return Collections.nCopies(8, any);
  }

  private SimCluster together(Simulation simulation) {
    int slowPercent = simulation.newRandom().nextInt(20);
    return SimCluster.of(simulation, SimCluster.REPLICAS)
        .slowPercent(slowPercent)
        .fixedShares()
        .gathered(true)
        .formed();
  }

  private static void check(SimCluster cluster) {
    cluster.healAndFinishPlans();
    cluster.history.checkAllAnswered();
    cluster.history.checkIsLinearizable();
  }

  @Test
  void transactionsAreSerializableUnderFaults() {
    Seeds.run(
        Seeds.count(10),
        simulation -> {
          SimCluster cluster = together(simulation);
          Workload.start(cluster, transactions(), STORM);
          Faults.startOneAtATime(cluster, Faults.THAT_KEEP_DISKS, STORM);
          simulation.runFor(STORM);
          check(cluster);
        });
  }

  @Test
  void transactionsAreSerializableWhileLeasesSpreadAndGather() {
    Seeds.run(
        Seeds.count(5),
        simulation -> {
          SimCluster cluster = together(simulation);
          Workload.start(cluster, transactions(), Duration.ofSeconds(4));
          simulation.runFor(Duration.ofSeconds(1));
          cluster.members.forEach(member -> member.hasClusterClients = true);
          simulation.runFor(Duration.ofSeconds(2));
          assertThat(cluster.members).allMatch(member -> member.node().leases().count() > 0);
          cluster.members.forEach(member -> member.node().state().gatherLeases());
          simulation.runFor(Duration.ofSeconds(1));
          assertThat(cluster.members)
              .anyMatch(member -> member.node().leases().count() == Slots.COUNT);
          check(cluster);
        });
  }

  @Test
  void transactionsAreSerializableWhileANodeIsReplaced() {
    Seeds.run(
        Seeds.count(4),
        simulation -> {
          RandomGenerator random = simulation.newRandom();
          SimCluster cluster =
              SimCluster.of(simulation, SimCluster.REPLICAS)
                  .seeds(2)
                  .slowPercent(random.nextInt(20))
                  .fixedShares()
                  .gathered(true)
                  .formed();
          Workload.start(cluster, transactions(), STORM);
          simulation.runFor(Duration.ofMillis(random.nextInt(2000)));
          SimMember lost = cluster.member(random.nextInt(SimCluster.REPLICAS));
          cluster.lose(lost);
          SimMember fresh = cluster.add();
          fresh.start();
          cluster.replace(cluster.present().getFirst(), lost, fresh);
          cluster.runOut(STORM);
          check(cluster);
        });
  }

  /**
   * The new node receives the reads before it has the ring. With some seeds, the leaseholder has
   * not heard of it when they are forwarded.
   */
  @Test
  void readThatWaitsForTheRingIsOneSnapshot() {
    Seeds.run(
        Seeds.count(6, 20),
        simulation -> {
          SimCluster cluster = together(simulation);
          simulation.runFor(Duration.ofSeconds(2));
          SimMember fresh = cluster.add();
          fresh.start();
          List<String> replies = new ArrayList<>();
          for (int i = 0; i < 300; i++) {
            List<String> write = List.of("MULTI", "SET a " + i, "SET b " + i, "EXEC");
            cluster.member(0).connect(Witness.NONE, Level.Named.QUORUM).send(write, _ -> {});
            fresh
                .connect(Witness.NONE, Level.Named.QUORUM)
                .send(List.of("MGET a b"), answer -> replies.add(answer.text()));
            simulation.runFor(Duration.ofNanos(500_000));
          }
          simulation.runFor(Duration.ofSeconds(2));
          assertThat(replies)
              .hasSize(300)
              .filteredOn(reply -> !reply.matches("(\\d+), \\1"))
              .isEmpty();
        });
  }
}
