package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.placement.ringchange.ForgetResult;
import dev.rondo.cluster.simulation.LinkQuality;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.simulation.SimCommand.Kind;
import dev.rondo.storage.Effort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Two data centres of three nodes each, with 50 ms between them, there and back. The LOCAL levels
 * never wait for the other one, are exact in their own, and survive a partition of minutes.
 * EACH_QUORUM survives the loss of a data centre.
 */
final class CentresSimulationTest {
  private static final String EAST = "east";
  private static final String WEST = "west";
  private static final Duration ONE_WAY = Duration.ofMillis(25);
  private static final LinkQuality FAR =
      new LinkQuality(ONE_WAY, ONE_WAY.plus(Duration.ofMillis(1)), 0, 0);

  private SimCluster centres(Simulation simulation) {
    SimCluster cluster =
        SimCluster.of(simulation, 6).seeds(2).centres(List.of(EAST, WEST)).fixedShares().build();
    for (SimMember east : cluster.in(EAST)) {
      for (SimMember west : cluster.in(WEST)) {
        cluster.network.setQuality(east.machine, west.machine, FAR);
        cluster.network.setQuality(west.machine, east.machine, FAR);
      }
    }
    return FormedRings.formed(cluster);
  }

  /** Clients of both centres, on the same keys. */
  private static List<Workload> inBoth(String keys, Level level, Duration thinking) {
    List<Workload> workloads = new ArrayList<>();
    for (String centre : List.of(EAST, WEST)) {
      List<String> strings = SimClient.keys(keys, 8);
      List<String> sets = SimClient.keys(keys + "set", 2);
      workloads.add(new Workload(List.of(Kind.GET, Kind.SET), strings, thinking, level, centre));
      workloads.add(
          new Workload(List.of(Kind.GET, Kind.SET, Kind.DEL), strings, thinking, level, centre));
      workloads.add(
          new Workload(
              List.of(Kind.SADD, Kind.SREM, Kind.SMEMBERS), sets, thinking, level, centre));
    }
    return workloads;
  }

  /** What was connected before a cut is found to be broken when the two sides reach each other. */
  private static void breakConnectionsBetween(SimCluster cluster) {
    for (SimMember east : cluster.in(EAST)) {
      for (SimMember west : cluster.in(WEST)) {
        cluster.network.breakConnections(east.machine, west.machine);
      }
    }
  }

  @SuppressWarnings("ReferenceEquality") // identity is meant
  private static List<Operation> at(SimCluster cluster, Level level) {
    return cluster.history.operations().stream()
        .filter(operation -> operation.command.level() == level)
        .toList();
  }

  /**
   * Unlike a large collection: that is read a little later when its replicas differ, as they do
   * while writes of both centres are on their way.
   */
  private static boolean isOfString(Operation operation) {
    return !SimCommand.text(operation.command.key().bytes()).contains("set");
  }

  private static Duration took(Operation operation) {
    return Duration.ofNanos(operation.endedNanos() - operation.beganNanos);
  }

  /** Done, and sooner than anything could have come from the other centre. */
  private static void assertLocal(List<Operation> operations) {
    assertThat(operations).isNotEmpty();
    for (Operation operation : operations) {
      assertThat(operation.isDone()).as("%s", operation).isTrue();
      if (isOfString(operation)) {
        assertThat(took(operation)).as("%s", operation).isLessThan(ONE_WAY);
      }
    }
  }

  /** A read or write of one key that went to the other centre and back. */
  private static void assertFar(List<Operation> operations) {
    assertThat(operations).isNotEmpty();
    for (Operation operation : operations) {
      Kind kind = operation.command.kind();
      if (kind == Kind.GET || kind == Kind.SET) { // others may find that there is nothing to do
        assertThat(took(operation)).as("%s", operation).isGreaterThan(ONE_WAY.multipliedBy(2));
      }
    }
  }

  @Test
  void localLevelsDoNotWaitForOtherDataCentre() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster = centres(simulation);
          Duration time = Duration.ofSeconds(Effort.of(1, 4));
          Duration thinking = Duration.ofMillis(20);
          Workload.start(cluster, inBoth("near", Level.Named.LOCAL_QUORUM, thinking), time);
          Workload.start(cluster, inBoth("one", Level.Named.LOCAL_ONE, thinking), time);
          Workload.start(cluster, inBoth("far", Level.Named.EACH_QUORUM, thinking), time);
          simulation.runFor(time.plusSeconds(Effort.of(2, 5)));
          assertLocal(at(cluster, Level.Named.LOCAL_QUORUM));
          assertLocal(at(cluster, Level.Named.LOCAL_ONE));
          assertFar(at(cluster, Level.Named.EACH_QUORUM));
          cluster.history.checkAllAnswered();
          cluster.history.checkReplicasAreEqual(cluster);
        });
  }

  /**
   * Wherever the first replica of their slots stands: one node of the centre coordinates the
   * writes.
   */
  @Test
  void localIncrementsAreExact() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster = centres(simulation);
          Duration time = Duration.ofMillis(Effort.of(500, 2000));
          Workload counting =
              new Workload(
                  List.of(Kind.INCR),
                  SimClient.keys("n", 4),
                  Duration.ofMillis(5),
                  Level.Named.LOCAL_QUORUM,
                  WEST);
          Workload.start(cluster, List.of(counting, counting, counting), time);
          simulation.runFor(time.plusSeconds(1));
          List<Operation> counted = at(cluster, Level.Named.LOCAL_QUORUM);
          assertLocal(counted);
          assertThat(counted)
              .extracting(operation -> operation.command.key() + " " + operation.reply())
              .doesNotHaveDuplicates();
        });
  }

  @Test
  void dataCentresServeDuringPartitionAndConverge() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster = centres(simulation);
          Duration cut = Duration.ofSeconds(simulation.seed() == 1 ? Effort.of(15, 120) : 15);
          Duration afterwards = Duration.ofSeconds(Effort.of(5, 20));
          Workload.start(
              cluster,
              inBoth("k", Level.Named.LOCAL_QUORUM, SimClient.thinking(200)),
              cut.plus(afterwards));
          simulation.runFor(Duration.ofSeconds(3));
          cluster.network.isolate(cluster.in(WEST).stream().map(west -> west.machine).toList());
          simulation.runFor(cut);
          Workload.start(
              cluster,
              inBoth("busy", Level.Named.LOCAL_QUORUM, Duration.ofMillis(Effort.of(40, 2))),
              Duration.ofSeconds(3));
          simulation.runFor(Duration.ofSeconds(1));
          cluster.network.heal();
          simulation.runFor(Duration.ofMillis(100L * simulation.schedule().sweep(40)));
          breakConnectionsBetween(cluster);
          simulation.runFor(afterwards);
          cluster.heal();
          assertLocal(at(cluster, Level.Named.LOCAL_QUORUM));
          cluster.history.checkAllAnswered();
          cluster.history.checkNoReaderGoesBack();
          cluster.history.checkNothingIsLost(cluster);
          cluster.history.checkReplicasAreEqual(cluster);
          cluster.history.checkCollectionsAreWhatWasWritten(cluster);
        });
  }

  @Test
  void eachQuorumWritesSurviveLossOfDataCentre() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster = centres(simulation);
          Duration thinking = SimClient.thinking(30);
          Workload.start(
              cluster, inBoth("k", Level.Named.EACH_QUORUM, thinking), Duration.ofSeconds(5));
          simulation.runFor(Duration.ofSeconds(3));
          List<SimMember> lost = cluster.in(EAST);
          lost.forEach(SimMember::vanish);
          simulation.runFor(Duration.ofSeconds(10));
          Workload reading =
              new Workload(
                  List.of(Kind.GET),
                  SimClient.keys("k", 8),
                  thinking,
                  Level.Named.LOCAL_QUORUM,
                  WEST);
          Workload.start(cluster, List.of(reading, reading), Duration.ofSeconds(2));
          simulation.runFor(Duration.ofSeconds(3));
          assertLocal(at(cluster, Level.Named.LOCAL_QUORUM));
          cluster.history.checkNoReaderGoesBack();
          SimMember survivor = cluster.in(WEST).getFirst();
          for (SimMember member : lost) {
            assertThat(survivor.node().admin().forget(member.id())).isEqualTo(ForgetResult.DONE);
            cluster.left.add(member);
          }
          cluster.heal();
          cluster.history.checkNothingIsLost(cluster);
          cluster.history.checkReplicasAreEqual(cluster);
        });
  }
}
