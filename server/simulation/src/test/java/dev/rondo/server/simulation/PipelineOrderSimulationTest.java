package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** The commands of a shared connection take effect in the documented order. */
final class PipelineOrderSimulationTest {
  private static final List<Fault> FAULTS =
      List.of(
          Fault.CRASH,
          Fault.VANISH,
          Fault.PAUSE,
          Fault.PARTITION,
          Fault.CUT_ONE_LINK,
          Fault.CUT_ONE_WAY,
          Fault.BREAK_CONNECTION,
          Fault.BAD_NETWORK,
          Fault.SLOW_DISK);

  @Test
  void pipelinesKeepTheirOrderWithoutFaults() {
    Seeds.run(
        Seeds.count(4),
        simulation -> {
          SimCluster cluster =
              SimCluster.of(simulation, 3 + simulation.newRandom().nextInt(3))
                  .slowPercent(30)
                  .pipelineOrder(Deployment.pipelineOrder(simulation))
                  .fixedShares()
                  .gathered(simulation.newRandom().nextBoolean())
                  .formed();
          simulation.runFor(Duration.ofSeconds(2)); // until the leases are granted
          Pipelines pipelines = withSlowCommands(cluster);
          pipelines.hasFaults = false;
          pipelines.start(Duration.ofMillis(10), Duration.ofSeconds(1));
          simulation.runFor(Duration.ofMillis(1100));
          pipelines.check();
          assertThat(pipelines.exchanges()).isNotEmpty().allMatch(Exchange::isDone);
        });
  }

  @Test
  void pipelinesKeepTheirOrderUnderRetriesAndFailovers() {
    Seeds.run(Seeds.count(2, 16), PipelineOrderSimulationTest::play);
  }

  /** Each fault meets many batches under locks, and some links of its node fail first. */
  @Test
  void pipelinesKeepTheirOrderWhenLocksAreLost() {
    Seeds.run(
        Seeds.count(1, 8),
        simulation -> {
          SimCluster cluster = SimCluster.of(simulation, 5).fixedShares().formed();
          Pipelines pipelines = withSlowCommands(cluster);
          pipelines.locksAlways = true;
          RandomGenerator random = simulation.randomFor("faults");
          for (int i = 0; i < 4; i++) {
            simulation.runFor(Duration.ofSeconds(2));
            pipelines.start(Duration.ofNanos(200_000), Duration.ofMillis(10));
            simulation.runFor(Duration.ofNanos(random.nextInt(4_000_000, 8_000_000)));
            SimMember victim = cluster.member(random.nextInt(5));
            cluster.members.stream()
                .filter(other -> other != victim && random.nextBoolean())
                .forEach(other -> cluster.network.cutOneWay(victim.machine, other.machine));
            simulation.runFor(Duration.ofNanos(random.nextInt(2_000_000)));
            victim.crash();
            pipelines.start(Duration.ofMillis(20), Duration.ofSeconds(1));
            simulation.runFor(Duration.ofSeconds(1));
            cluster.endFaults();
          }
          cluster.heal();
          pipelines.check();
          assertThat(pipelines.exchanges()).anyMatch(Exchange::isDone);
        });
  }

  @Test
  void pipelinesKeepTheirOrderAndNoneFailsWhileLeasesMove() {
    Seeds.run(
        Seeds.count(2, 8),
        simulation -> {
          SimCluster cluster =
              SimCluster.of(simulation, 3 + 2 * simulation.schedule().sweep(2))
                  .gathered(true)
                  .formed();
          simulation.runFor(Duration.ofSeconds(2));
          Pipelines pipelines = new Pipelines(cluster);
          pipelines.hasFaults = false;
          pipelines.start(Duration.ofMillis(25), Duration.ofSeconds(3));
          cluster.members.forEach(member -> member.hasClusterClients = true);
          simulation.runFor(Duration.ofSeconds(1));
          cluster.member(1).node().announceStop();
          simulation.runFor(Duration.ofSeconds(1));
          cluster.members.forEach(member -> member.node().state().gatherLeases());
          simulation.runFor(Duration.ofMillis(1100));

          pipelines.check();
          assertThat(pipelines.exchanges()).isNotEmpty().allMatch(Exchange::isDone);
        });
  }

  private static void play(Simulation simulation) {
    Deployment deployment = Deployment.any(simulation);
    SimCluster cluster = FormedRings.formed(deployment.build(simulation));
    cluster.staysGathered = deployment.isGathered() && deployment.nodes() == SimCluster.REPLICAS;
    Pipelines pipelines = withSlowCommands(cluster);
    RandomGenerator random = simulation.randomFor("faults");
    for (int i = 0; i < 8; i++) {
      interrupt(cluster, pipelines, random);
    }
    cluster.heal();
    pipelines.check();
    assertThat(pipelines.exchanges()).anyMatch(Exchange::isDone);
  }

  /** On about half of the nodes, many batches end early. */
  private static Pipelines withSlowCommands(SimCluster cluster) {
    RandomGenerator random = cluster.simulation.randomFor("slow commands");
    cluster.members.forEach(node -> node.slowCommandPercent = random.nextBoolean() ? 20 : 0);
    return new Pipelines(cluster);
  }

  /** One fault begins and ends while commands are in flight. */
  private static void interrupt(SimCluster cluster, Pipelines pipelines, RandomGenerator random) {
    Duration length = Duration.ofMillis(random.nextInt(random.nextBoolean() ? 500 : 2500));
    pipelines.start(Duration.ofMillis(120), length.plusSeconds(1));
    cluster.members.forEach(_ -> pipelines.burst());
    cluster.simulation.runFor(Duration.ofNanos(random.nextInt(4_000_000)));
    List<SimMember> nodes = new ArrayList<>(cluster.members);
    Collections.shuffle(nodes, new Random(random.nextLong()));
    Fault fault = FAULTS.get(random.nextInt(FAULTS.size()));
    fault.inject(cluster, nodes.subList(0, 2), random, _ -> {});
    cluster.simulation.runFor(length);
    cluster.endFaults();
    cluster.simulation.runFor(Duration.ofSeconds(1));
  }
}
