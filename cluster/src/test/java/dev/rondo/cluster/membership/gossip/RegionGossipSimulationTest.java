package dev.rondo.cluster.membership.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.membership.gossip.Cluster.Peer;
import dev.rondo.cluster.membership.gossip.MembershipView.Status;
import dev.rondo.cluster.simulation.LinkQuality;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Fewer packets cross the WAN, and failure detection is neither slower nor less accurate. */
final class RegionGossipSimulationTest {
  private static final LinkQuality WAN =
      new LinkQuality(Duration.ofMillis(35), Duration.ofMillis(45), 0.01, 0.01);
  private static final int FAILURES = 10;

  /** By how much the mean of so few failures depends on the seeds. */
  private static final int NOISE_MILLIS = 20;

  /**
   * @param sizes of the regions, such as "3+1"
   */
  private static Cluster regions(Simulation simulation, String sizes) {
    Cluster cluster = new Cluster(simulation, Cluster.CONFIG);
    String[] regions = sizes.split("\\+", -1);
    for (int region = 0; region < regions.length; region++) {
      for (int i = 0; i < Integer.parseInt(regions[region]); i++) {
        Peer added = cluster.add(cluster.peers.size() + 1L, List.of(Members.address(1)));
        added.dataCentre = "region" + region;

        for (Peer other : cluster.peers) {
          if (!other.dataCentre.equals(added.dataCentre)) {
            cluster.network.setQuality(added.node, other.node, WAN);
            cluster.network.setQuality(other.node, added.node, WAN);
          }
        }
      }
    }
    cluster.formed();
    simulation.runFor(Duration.ofSeconds(11)); // until the usual intervals of heartbeats are known
    return cluster;
  }

  private static long detectionMillis(String sizes) {
    long nanos = 0;
    for (int seed = 1; seed <= FAILURES; seed++) {
      Simulation simulation = new Simulation(seed);
      Cluster cluster = regions(simulation, sizes);
      Peer vanished = cluster.peer(seed % cluster.peers.size());
      vanished.node.vanish();
      long began = simulation.nowNanos();
      simulation.runUntil(
          "all see it down", Duration.ofSeconds(4), () -> cluster.allSee(vanished, Status.DOWN));
      nanos += simulation.nowNanos() - began;
    }
    return Duration.ofNanos(nanos / FAILURES).toMillis();
  }

  /** The times are those that these seeds have if each member gossips with random peers. */
  @ParameterizedTest
  @CsvSource({"1+1, 583", "3+1, 595", "1+1+1, 619", "3+3, 635", "3+3+3, 683", "8+8, 686"})
  void failuresAreDetectedAsSoonAsWithRandomPeers(String sizes, long millis) {
    assertThat(detectionMillis(sizes)).isLessThan(millis + NOISE_MILLIS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"3+1", "3+3", "3+3+3"})
  void survivorsStayLiveWhileMostOfARegionVanishes(String sizes) {
    Seeds.run(
        Seeds.count(3, 40),
        simulation -> {
          Cluster cluster = regions(simulation, sizes);
          cluster.peer(0).node.vanish();
          cluster.peer(1).node.vanish();
          simulation.always(
              "no survivor is suspected",
              () -> cluster.running().stream().allMatch(one -> cluster.allSee(one, Status.LIVE)));
          simulation.runFor(Duration.ofSeconds(5));
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"1+1+1", "3+3+3"})
  void thirdRegionCarriesTheHeartbeatsAroundACutInOneDirection(String sizes) {
    Seeds.run(
        Seeds.count(1, 10),
        simulation -> {
          Cluster cluster = regions(simulation, sizes);
          int size = cluster.peers.size() / 3;
          for (Peer from : cluster.peers.subList(0, size)) {
            for (Peer to : cluster.peers.subList(size, 2 * size)) {
              cluster.network.cutOneWay(from.node, to.node);
            }
          }
          simulation.always(
              "nobody is suspected",
              () -> cluster.peers.stream().allMatch(one -> cluster.allSee(one, Status.LIVE)));
          simulation.runFor(Duration.ofSeconds(5));
        });
  }

  @Test
  void memberThatReachesOnlyAnotherRegionHearsOfItsOwnThroughIt() {
    Seeds.run(
        Seeds.count(3, 40),
        simulation -> {
          Cluster cluster = regions(simulation, "9+1");
          Peer apart = cluster.peer(0);
          cluster.peers.subList(1, 9).forEach(near -> cluster.network.cut(apart.node, near.node));
          simulation.always("it suspects nobody", () -> apart.view().live().size() == 10);
          simulation.runFor(Duration.ofSeconds(10));
        });
  }
}
