package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A region that has lost its majority must block neither its own repair nor the other region. */
final class DegradedRegionSimulationTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Level LOCAL = Level.Named.LOCAL_QUORUM;

  private static SimCluster twoRegions(Simulation simulation) {
    SimCluster cluster =
        SimCluster.of(simulation, 6)
            .seeds(6)
            .centres(List.of("east", "west"))
            .fixedShares()
            .build();
    FormedRings.formed(cluster);
    simulation.runFor(Duration.ofSeconds(3));
    return cluster;
  }

  private static void await(SimCluster cluster, SimMember at, String line, String reply) {
    long endNanos = cluster.simulation.nowNanos() + LIMIT.toNanos();
    while (!at.takesClients() || !cluster.ask(at, LOCAL, List.of(line)).text().equals(reply)) {
      assertThat(cluster.simulation.nowNanos()).as("%s at %s", line, at).isLessThan(endNanos);
      cluster.simulation.runFor(Duration.ofSeconds(1));
    }
  }

  @Test
  void lostMajorityCanBeForgottenWhileWritesWaitForIt() {
    Seeds.run(
        Seeds.count(1, 4),
        simulation -> {
          SimCluster cluster = twoRegions(simulation);
          SimMember east = cluster.in("east").getFirst();
          List<SimMember> west = cluster.in("west");
          west.subList(1, 3).forEach(cluster::lose);
          simulation.runFor(Duration.ofSeconds(3));
          await(cluster, east, "SET k v", "OK");

          west.subList(1, 3).forEach(lost -> cluster.forget(east, lost));

          await(cluster, west.getFirst(), "GET k", "v");
        });
  }

  @Test
  void restartedRegionServesWhileANodeOfTheOtherWaitsForADeadOne() {
    Seeds.run(
        Seeds.count(1, 4),
        simulation -> {
          SimCluster cluster = twoRegions(simulation);
          List<SimMember> east = cluster.in("east");
          cluster.in("west").forEach(SimMember::crash);
          await(cluster, east.get(0), "SET k v", "OK");
          simulation.runFor(Duration.ofSeconds(1));
          east.get(1).vanish();
          east.get(2).losePower();
          east.get(2).start();

          cluster.in("west").forEach(SimMember::start);

          await(cluster, cluster.in("west").get(0), "GET k", "v");
        });
  }
}
