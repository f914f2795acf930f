package dev.rondo.server.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.cluster.Level;
import dev.rondo.cluster.simulation.Seeds;
import dev.rondo.cluster.simulation.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Idle regions send little across the WAN, and fail over quickly nevertheless. */
final class IdleWanSimulationTest {
  private static final List<String> REGIONS = List.of("east", "west");
  private static final int PAIRS = 9;
  private static final int KEYS = 24;

  /** Has run for long enough that failure detectors know the usual intervals of heartbeats. */
  private static SimCluster idleRegions(Simulation simulation) {
    SimCluster cluster =
        SimCluster.of(simulation, 6)
            .seeds(6)
            .centres(REGIONS)
            .wanDelay(Duration.ofMillis(35))
            .fixedShares()
            .formed();
    simulation.runFor(Duration.ofMillis(12_000 + simulation.newRandom().nextInt(1000)));
    return cluster;
  }

  private static long wanBytes(SimCluster cluster) {
    return REGIONS.stream().mapToLong(region -> cluster.wanFrom(region).bytes()).sum();
  }

  @Test
  void idlePairOfNodesSendsFewBytes() {
    Seeds.run(
        Seeds.count(1, 4),
        simulation -> {
          SimCluster cluster = idleRegions(simulation);
          long before = wanBytes(cluster);
          simulation.runFor(Duration.ofSeconds(10));

          assertThat((wanBytes(cluster) - before) / 10 / PAIRS).isLessThan(6500);
        });
  }

  /** The limits are the longest of 20 failovers with the messages of cluster version 11. */
  @ParameterizedTest(name = "{0}, clients in the {1}")
  @CsvSource({"LOCAL_QUORUM, east, 710", "QUORUM, east, 990", "QUORUM, west, 1030"})
  void writesResumeSoonAfterAnEasternNodeHasVanished(
      Level.Named level, String region, long limitMillis) {
    Seeds.run(
        Seeds.count(1, 10),
        simulation -> {
          SimCluster cluster = idleRegions(simulation);
          cluster.in("east").get(simulation.newRandom().nextInt(2)).vanish();

          assertThat(millisUntilAllWritten(cluster, cluster.in(region).get(2), level))
              .isLessThanOrEqualTo(limitMillis);
        });
  }

  /** New requests follow each other quickly, so that no timeout adds to the result. */
  private static long millisUntilAllWritten(SimCluster cluster, SimMember at, Level level) {
    Set<Integer> unwritten = new TreeSet<>(IntStream.range(0, KEYS).boxed().toList());
    long millis = 0;
    for (; !unwritten.isEmpty() && millis < 5000; millis += 10) {
      for (Integer key : List.copyOf(unwritten)) {
        at.connect(Witness.NONE, level)
            .send(
                List.of("SET {k" + key + "}" + millis + " v"),
                answer -> {
                  if (answer.text().equals("OK")) {
                    unwritten.remove(key);
                  }
                });
      }
      cluster.simulation.runFor(Duration.ofMillis(10));
    }
    return millis;
  }
}
