package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.simulation.LinkQuality;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import dev.rondo.server.simulation.SimCommand.Kind;
import dev.rondo.storage.key.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a dead link and a graceful shutdown cost the clients. */
final class InterruptionSimulationTest {
  private static final Duration PAUSE = Duration.ofMillis(20);

  @ParameterizedTest
  @CsvSource({"3, false", "3, true", "5, false", "5, true"})
  void deadLinkCostsLessThanOneSecond(int nodes, boolean isOneWay) {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster = formed(simulation, nodes);
          cluster.network.cutOneWay(cluster.member(0).machine, cluster.member(1).machine);
          if (!isOneWay) {
            cluster.network.cutOneWay(cluster.member(1).machine, cluster.member(0).machine);
          }
          long secondLater = simulation.nowNanos() + Duration.ofSeconds(1).toNanos();

          List<Operation> writes = write(cluster, cluster.running(), Level.Named.QUORUM, 100);

          assertThat(failed(writes)).allMatch(write -> write.endedNanos() < secondLater);
          assertThat(failed(write(cluster, cluster.running(), Level.Named.ALL, 20))).isEmpty();
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 4})
  void anotherNodeRelaysWhenOneHasFailed(int lost) {
    Seeds.run(
        Seeds.count(1),
        simulation -> {
          SimCluster cluster = formed(simulation, 5);
          cluster.network.cut(cluster.member(0).machine, cluster.member(1).machine);
          simulation.runFor(Duration.ofSeconds(2));
          cluster.member(lost).vanish();
          simulation.runFor(Duration.ofSeconds(3));

          assertThat(failed(write(cluster, cluster.running(), Level.Named.QUORUM, 30))).isEmpty();
        });
  }

  /** A transaction has no deadline, so only the failure of its relay can end it. */
  @Test
  void requestEndsWhenItsRelayFailsAndTheLinkWorksAgain() {
    Seeds.run(
        Seeds.count(8),
        simulation -> {
          SimCluster cluster = formed(simulation, 3);
          SimMember asked = cluster.member(0);
          Key key = new Key(0, SimCommand.bytes(cluster.keyOf(cluster.member(1), "k")));
          cluster.network.cut(asked.machine, cluster.member(1).machine);
          simulation.runFor(Duration.ofSeconds(2));
          cluster.network.heal();
          simulation.runFor(Duration.ofMillis(1400 + simulation.schedule().sweep(8) * 100L));
          cluster.network.cut(asked.machine, cluster.member(2).machine);

          SimCommand command = new SimCommand(1, Kind.GET_AND_SET, key, "v", Level.Named.QUORUM);
          Operation write = SimClient.send(cluster, asked, command, _ -> {});

          simulation.runUntil(
              "it ends", Duration.ofSeconds(5), () -> write.outcome() != Answer.Outcome.UNDER_WAY);
        });
  }

  /** A node that has missed writes is up only when the hints of all others have reached it. */
  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void nodeCatchesUpBehindDeadLink(int nodes) {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster = formed(simulation, nodes);
          cluster.member(0).crash();
          write(cluster, cluster.running(), Level.Named.QUORUM, 20);
          cluster.network.cut(cluster.member(0).machine, cluster.member(1).machine);
          cluster.member(0).start();

          cluster.awaitService(Duration.ofSeconds(20));

          assertThat(cluster.member(1).node().hintsFor(cluster.member(0).id())).isZero();
        });
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void plannedStopAndStartFailNoRequest(int nodes) {
    Seeds.run(
        Seeds.count(3),
        simulation -> {
          SimCluster cluster = formed(simulation, nodes);
          SimMember stopped = cluster.member(0);
          List<SimMember> others = cluster.running().subList(1, nodes);
          Runnable end =
              () -> {
                stopped.node().stop();
                stopped.crash();
                simulation.after(Duration.ofSeconds(1).toNanos(), "start", stopped::start);
              };
          simulation.after(
              Duration.ofMillis(200).toNanos(), "stop", () -> stopped.node().handOver(end));

          assertThat(failed(write(cluster, others, Level.Named.QUORUM, 250))).isEmpty();
          cluster.awaitService(Duration.ofSeconds(10));
        });
  }

  private static List<Operation> failed(List<Operation> writes) {
    return writes.stream().filter(write -> !write.isDone()).toList();
  }

  /** The leaseholder reads the other replicas first, and returns its leases meanwhile. */
  @Test
  void writeThatWaitsFollowsAReturnedLease() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster = formed(simulation, 3);
          SimMember leaseholder = cluster.member(0);
          String key = cluster.keyOf(leaseholder, "k");
          LinkQuality slow = new LinkQuality(Duration.ofMillis(80), Duration.ofMillis(80), 0, 0);
          cluster.network.setQuality(cluster.member(1).machine, leaseholder.machine, slow);
          cluster.network.setQuality(cluster.member(2).machine, leaseholder.machine, slow);
          leaseholder.node().leases().endTerms();
          simulation.after(
              Duration.ofMillis(5).toNanos(), "stop", leaseholder.node()::announceStop);

          assertThat(cluster.ask(leaseholder, "INCR " + key).text()).isEqualTo("1");
        });
  }

  private SimCluster formed(Simulation simulation, int nodes) {
    SimCluster cluster = SimCluster.of(simulation, nodes).fixedShares().formed();
    simulation.runFor(Duration.ofSeconds(2));
    return cluster;
  }

  /** Sends each of some nodes a write that cannot be repeated, several times; awaits all ends. */
  private static List<Operation> write(
      SimCluster cluster, List<SimMember> at, Level level, int times) {
    List<Operation> writes = new ArrayList<>();
    for (int i = 0; i < times; i++) {
      for (SimMember member : at) {
        long id = cluster.simulation.nowNanos() / 1000 + writes.size(); // unique in a simulation
        Key key = new Key(0, SimCommand.bytes("k" + id));
        SimCommand command = new SimCommand(id, Kind.SET_NX, key, "v", level);
        Operation write = SimClient.send(cluster, member, command, _ -> {});
        writes.add(write);
      }
      cluster.simulation.runFor(PAUSE);
    }
    cluster.simulation.runUntil(
        "all writes have ended",
        Duration.ofSeconds(10),
        () -> writes.stream().noneMatch(write -> write.outcome() == Answer.Outcome.UNDER_WAY));
    return writes;
  }
}
