package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.server.config.EvictionPolicy;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A node evicts a key whole, and only if the policy allows that for its current version. */
final class EvictionSimulationTest {
  private record Scene(SimCluster cluster, SimMember full, SimMember other, List<String> keys) {
    String ask(String command) {
      return cluster.ask(other, command).text();
    }

    void pass(int seconds) {
      cluster.simulation.runFor(Duration.ofSeconds(seconds));
    }
  }

  /** Six sessions with a TTL, in slots of the node that will be above its limit. */
  private static void play(Consumer<Scene> events) {
    Seeds.run(
        Seeds.count(2, 20),
        simulation -> {
          SimCluster cluster =
              SimCluster.of(simulation, 3).seeds(3).slowPercent(10).fixedShares().formed();
          simulation.runFor(Duration.ofSeconds(1));
          SimMember full = cluster.member(0);
          List<String> keys =
              IntStream.range(0, 6).mapToObj(i -> cluster.keyOf(full, "s" + i + ":")).toList();
          Scene scene = new Scene(cluster, full, cluster.member(1), keys);
          for (String key : keys) {
            assertThat(scene.ask("HSET " + key + " user ada")).isEqualTo("1");
            assertThat(scene.ask("EXPIRE " + key + " 3600")).isEqualTo("1");
          }
          events.accept(scene);
        });
  }

  @Test
  void leaseholderEvictsKeysWithATtlFromAllReplicas() {
    play(scene -> {
      String kept = scene.keys.getFirst();
      assertThat(scene.ask("PERSIST " + kept)).isEqualTo("1");

      scene.full.eviction().limit(1, EvictionPolicy.VOLATILE_LRU);
      scene.pass(2);

      assertThat(scene.full.eviction().evictedKeys()).isEqualTo(5);
      scene.full.vanish();
      scene.pass(2);
      assertThat(scene.keys)
          .filteredOn(key -> scene.ask("EXISTS " + key).equals("1"))
          .containsExactly(kept);
    });
  }

  /** The limit stays while the node returns, and takes its slots back with stale rows. */
  @Test
  void partitionedNodeEvictsNothingByItsStaleCopy() {
    play(scene -> {
      List<String> persistent = scene.keys.subList(0, 3);
      List<String> extended = scene.keys.subList(3, 6);
      scene.cluster.network.isolate(List.of(scene.full.machine));
      scene.pass(6);
      persistent.forEach(key -> assertThat(scene.ask("PERSIST " + key)).isEqualTo("1"));
      extended.forEach(key -> assertThat(scene.ask("HSET " + key + " seen 1")).isEqualTo("1"));

      scene.full.eviction().limit(1, EvictionPolicy.VOLATILE_LRU);
      scene.pass(2);
      assertThat(scene.full.eviction().evictedKeys()).isZero();
      scene.cluster.heal();

      persistent.forEach(key -> assertThat(scene.ask("HGET " + key + " user")).isEqualTo("ada"));
      extended.forEach(key -> assertThat(scene.ask("HLEN " + key)).isIn("0", "2"));
    });
  }

  /** The node still counts the others as live, and has missed the write. */
  @Test
  void nodeThatResumesEvictsNothingByItsStaleCopy() {
    play(scene -> {
      scene.full.pause();
      scene.pass(2);
      scene.keys.forEach(key -> assertThat(scene.ask("PERSIST " + key)).isEqualTo("1"));

      scene.full.resume();
      scene.full.eviction().limit(1, EvictionPolicy.VOLATILE_LRU);
      scene.cluster.heal();

      scene.keys.forEach(key -> assertThat(scene.ask("HGET " + key + " user")).isEqualTo("ada"));
    });
  }
}
