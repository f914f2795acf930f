package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.simulation.LinkQuality;
import dev.rondo.cluster.simulation.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** KEYS, SCAN, DBSIZE and RANDOMKEY reflect every acknowledged write, or fail. */
final class ScanSimulationTest {
  private static void onThreeOrFiveNodes(Consumer<SimCluster> scenario) {
    Seeds.run(
        Seeds.count(2, 20),
        simulation -> {
          int nodes = simulation.schedule().variant("nodes", List.of(3, 5));
          scenario.accept(SimCluster.of(simulation, nodes).seeds(3).fixedShares().formed());
        });
  }

  private static void create(SimCluster cluster, int from, int to) {
    for (int i = from; i < to; i += 2) {
      assertThat(cluster.ask(cluster.member(0), "MSET k%d v k%d v".formatted(i, i + 1)).text())
          .isEqualTo("OK");
    }
  }

  private static void assertHas(SimCluster cluster, SimMember at, int keys) {
    assertThat(cluster.ask(at, "DBSIZE").text()).as("DBSIZE on %s", at).isEqualTo("" + keys);
    assertThat(cluster.ask(at, "KEYS k*").text().split(", ", -1))
        .hasSameElementsAs(SimClient.keys("k", keys));
  }

  @Test
  void everyNodeCountsAndListsAWriteAsSoonAsItIsAcknowledged() {
    onThreeOrFiveNodes(cluster -> {
      for (int keys = 2; keys <= 40; keys += 2) {
        create(cluster, keys - 2, keys);
        assertHas(cluster, cluster.member(keys / 2 % cluster.members.size()), keys);
      }
      cluster.ask(cluster.member(0), "DEL " + String.join(" ", SimClient.keys("k", 40)));
      assertThat(cluster.ask(cluster.member(1), "RANDOMKEY").text()).isEqualTo(Answer.NIL);
      assertThat(cluster.ask(cluster.member(2), "DBSIZE").text()).isEqualTo("0");
    });
  }

  @Test
  void countsAndListsAreExactWithoutANodeAndOnItsReturn() {
    onThreeOrFiveNodes(cluster -> {
      create(cluster, 0, 100);
      SimMember absent = cluster.member(2);
      absent.vanish();
      assertHas(cluster, cluster.member(1), 100);
      cluster.simulation.runFor(Duration.ofSeconds(2));
      create(cluster, 100, 300);
      assertHas(cluster, cluster.member(1), 300);

      absent.start();
      cluster.simulation.runUntil("its return", Duration.ofSeconds(30), absent::takesClients);
      assertHas(cluster, absent, 300);
    });
  }

  @Test
  void aNodeThatIsCutOffRefusesToScanExceptAtOne() {
    onThreeOrFiveNodes(cluster -> {
      create(cluster, 0, 100);
      cluster.simulation.runFor(Duration.ofSeconds(1));
      SimMember alone = cluster.member(2);
      cluster.network.isolate(List.of(alone.machine));
      cluster.simulation.runFor(Duration.ofSeconds(2));

      for (String line : List.of("KEYS k*", "SCAN 0", "DBSIZE", "RANDOMKEY")) {
        assertThat(cluster.ask(alone, line).text()).as(line).startsWith("CLUSTERDOWN");
      }
      if (cluster.members.size() == 3) {
        assertThat(cluster.ask(alone, Level.Named.ONE, List.of("DBSIZE")).text()).isEqualTo("100");
      }
    });
  }

  @Test
  void aCallTakesAFewRoundTripsHoweverManySlotsItCovers() {
    onThreeOrFiveNodes(cluster -> {
      create(cluster, 0, 100);
      cluster.simulation.runFor(Duration.ofSeconds(5));
      Duration oneWay = Duration.ofMillis(10);
      cluster.network.setQuality(new LinkQuality(oneWay, oneWay, 0, 0));

      for (String line : List.of("KEYS k*", "SCAN 0 COUNT 1000", "DBSIZE")) {
        Exchange call = SimClient.await(cluster, cluster.member(1), line);
        assertThat(call.isDone()).isTrue();
        assertThat(call.millis()).as(line).isLessThan(5 * oneWay.toMillis());
      }
    });
  }
}
