package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A node that has just started, and whose code is still slow. */
final class WarmUpSimulationTest {

  private SimCluster withColdNode(Simulation simulation) {
    SimCluster cluster = FormedRings.formed(new SimCluster(simulation, 3, true, 0));
    simulation.runFor(Duration.ofSeconds(2));
    SimMember cold = cluster.member(1);
    cold.crash();
    simulation.runFor(Duration.ofSeconds(2));
    cold.isWarm = false;
    cold.start();
    simulation.runFor(Duration.ofSeconds(5));
    return cluster;
  }

  private static int leases(SimMember member) {
    return member.node().leases().count();
  }

  @Test
  void nodeTakesLeasesOnlyWhenItIsWarm() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster = withColdNode(simulation);
          SimMember cold = cluster.member(1);
          assertThat(leases(cold)).isZero();
          assertThat(cluster.ask(cold, "SET a 1").text()).isEqualTo("OK");

          cold.isWarm = true;
          simulation.runUntil("it has leases", Duration.ofSeconds(2), () -> leases(cold) > 0);
        });
  }

  @Test
  void coldNodeTakesLeasesWhenAnotherFails() {
    Seeds.run(
        Seeds.count(2),
        simulation -> {
          SimCluster cluster = withColdNode(simulation);
          SimMember cold = cluster.member(1);
          cluster.member(2).crash();

          simulation.runUntil("it has leases", Duration.ofSeconds(3), () -> leases(cold) > 0);
          assertThat(cluster.ask(cold, "SET a 1").text()).isEqualTo("OK");
        });
  }
}
